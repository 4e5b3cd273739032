internal import FleetAccess
internal import Host
internal import NodeConnections

/// The relation between a checkout and the commit of a change on the nodes.
enum Ancestry {
  /// The checkout has the commit, or has deployed it and then amended or rebased it.
  case contains
  case lacks
  /// Git has too little history to decide, or none.
  case unknown
}

extension Checkout {
  /// A commit that an amendment or a rebase has replaced, and its replacement.
  private struct Rewrite {
    let oldCommit: String
    let newCommit: String
  }

  private struct ReflogEntry {
    static let format: String = "%gD %H %gs"

    /// The name of the branch, or `HEAD`.
    let reference: Substring?
    let commit: String
    /// Whether the entry records an amendment or the end of a rebase.
    let isRewrite: Bool

    /// Parses a line that git has printed in `format`, or returns `nil` if a field is missing.
    init?(line: String) {
      let fields = line.split(separator: " ", maxSplits: 2, omittingEmptySubsequences: false)
      guard fields.count == 3 else { return nil }
      reference = fields[0].split(separator: "@{").first
      commit = String(fields[1])
      let action = fields[2].prefix { $0 != ":" }
      isRewrite = action == "commit (amend)" || action.hasSuffix("(finish)")
    }
  }

  /// The number of rewrites that are followed in each reflog, starting with the latest.
  private static let rewriteLimit: Int = 200

  /// Asks git whether this checkout contains the commit that a change has deployed.
  func ancestry(of change: NodeChange) -> Ancestry {
    guard let deployedID = change.commit?.id, commit != nil else { return .unknown }
    if git.isAncestor(deployedID, of: "HEAD") { return .contains }
    if hasMade(change), hasRewritten(commit: deployedID) { return .contains }
    return git.isShallow ? .unknown : .lacks
  }

  /// Returns the short hash and subject of each commit up to `id` that the checkout does not contain, or `nil`
  /// if git does not know that commit.
  func missingCommits(upTo id: String) -> [String]? {
    let arguments = ["log", "--format=%h %s", "--no-show-signature", "^HEAD", "--end-of-options", id, "--"]
    return try? git.records(arguments, separator: .newline)
  }

  /// Returns whether a commit was part of the history of `HEAD` before amendments or rebases replaced it.
  private func hasRewritten(commit id: String) -> Bool {
    var rewrites = readRewrites()
    var tips = ["HEAD"]
    while let index = rewrites.firstIndex(where: { isReachable(commit: $0.newCommit, from: tips) }) {
      tips.append(rewrites.remove(at: index).oldCommit)
      if isReachable(commit: id, from: tips) { return true }
    }
    return false
  }

  /// Reads the latest amendments and rebases from the reflogs of `HEAD` and all branches.
  private func readRewrites() -> [Rewrite] {
    let arguments = [
      "log", "--walk-reflogs", "--no-show-signature", "--format=\(ReflogEntry.format)", "--branches", "HEAD",
      "--",
    ]
    let lines = (try? git.records(arguments, separator: .newline)) ?? []
    return lines.compactMap(ReflogEntry.init).grouped(by: \.reference).flatMap { reflog in
      zip(reflog, reflog.dropFirst())
        .filter { entry, _ in entry.isRewrite }
        .prefix(Self.rewriteLimit)
        .map { entry, previous in Rewrite(oldCommit: previous.commit, newCommit: entry.commit) }
    }
  }

  /// Returns whether a commit is one of `tips`, or an ancestor of one.
  private func isReachable(commit id: String, from tips: [String]) -> Bool {
    let exclusions = tips.map { "^" + $0 }
    let arguments = ["rev-list", "-n", "1", "--end-of-options", id] + exclusions + ["--"]
    return (try? git.records(arguments))?.isEmpty == true
  }
}
