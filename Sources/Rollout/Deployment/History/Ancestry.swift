internal import FleetAccess
internal import Host
internal import NodeConnections

/// How a checkout stands to the commit of a change on the nodes.
enum Ancestry {
  /// It has the commit, or has itself deployed and then amended or rebased it.
  case contains
  case lacks
  /// Git has too little history to tell, or none.
  case unknown
}

extension Checkout {
  /// The rewrites that are followed, from the latest.
  private static let rewrites: Int = 200

  func ancestry(of change: NodeChange) -> Ancestry {
    guard let theirs = change.commit, commit != nil else { return .unknown }
    if git.isAncestor(theirs.id, of: "HEAD") || hasMade(change) && hasRewritten(theirs.id) {
      return .contains
    }
    return git.isShallow ? .unknown : .lacks
  }

  /// The commits up to this one that the checkout does not contain, each with its subject; `nil` if git has never seen it.
  func missingCommits(upTo id: String) -> [String]? {
    try? git.records(
      ["log", "--format=%h %s", "--no-show-signature", "^HEAD", "--end-of-options", id, "--"], separator: 10)
  }

  /// Follows the reflogs from today's commit back through what each amendment or rebase has replaced.
  private func hasRewritten(_ id: String) -> Bool {
    let words: [String] = [
      "log", "--walk-reflogs", "--no-show-signature", "--format=%gD %H %gs", "--branches", "HEAD", "--",
    ]
    let entries: [[Substring]] = ((try? git.records(words, separator: 10)) ?? []).map {
      $0.split(separator: " ", maxSplits: 2, omittingEmptySubsequences: false)
    }.filter { $0.count == 3 }
    var open: [(new: String, old: String)] = entries.grouped { $0[0].split(separator: "@{").first }.flatMap {
      log in
      zip(log, log.dropFirst()).filter { entry, _ in
        let action: Substring = entry[2].prefix { $0 != ":" }
        return action == "commit (amend)" || action.hasSuffix("(finish)")
      }.prefix(Self.rewrites).map { (String($0[1]), String($1[1])) }
    }
    var tips: [String] = ["HEAD"]
    let isReached = { (commit: String) -> Bool in
      (try? git.records(["rev-list", "-n", "1", "--end-of-options", commit] + tips.map { "^" + $0 } + ["--"]))?
        .isEmpty == true
    }
    while let index = open.firstIndex(where: { isReached($0.new) }) {
      tips.append(open.remove(at: index).old)
      if isReached(id) { return true }
    }
    return false
  }
}
