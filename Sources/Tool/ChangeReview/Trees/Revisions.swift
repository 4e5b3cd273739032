internal import Diagnostics
internal import Encodings

/// The two states that are compared. A merge brings in what the head has done since it left the base, so that is the
/// change, whatever the base has done meanwhile.
struct Revisions {
  struct Commit {
    /// As the command line has it.
    let name: String
    let id: String
  }

  let base: Commit
  /// `nil` for the working tree.
  let head: Commit?
  /// The commit that the change starts from: the merge base, or the base where the histories have nothing in common.
  let start: String

  init(base: String, head: String?, in repository: Repository) throws(CommandFailure) {
    self.base = try Self.commit(base, in: repository)
    self.head = try head.map { name throws(CommandFailure) in try Self.commit(name, in: repository) }
    guard let tip = self.head?.id ?? Self.id(of: "HEAD", in: repository) else {
      start = self.base.id
      return
    }
    let common = repository.line("merge-base", self.base.id, tip)
    if common == nil, Self.isShallow(repository) {
      throw CommandFailure(
        status: .environment,
        message: "this shallow clone lacks the commit where \(head ?? "HEAD") left \(base)",
        help: Self.fetching(base, in: repository))
    }
    start = common ?? self.base.id
  }

  /// Whether the base has commits that the head lacks.
  var hasBaseMoved: Bool { start != base.id }

  /// For example "compared origin/main (0a1b2c3d4e5f) with the working tree".
  var sentence: Sentence {
    let (from, to) = (
      String(start.prefix(12)), head.map { "\(name: $0.name)" as Sentence } ?? "the working tree"
    )
    return hasBaseMoved
      ? "compared \(name: from), the merge base, with \(to); later commits of \(name: base.name) are left out"
      : "compared \(name: base.name) (\(name: from)) with \(to)"
  }

  private static func id(of name: String, in repository: Repository) -> String? {
    // In two steps, because a suffix would become part of the pattern in `:/TEXT`.
    let verify = { (word: String) in
      repository.line("rev-parse", "--quiet", "--verify", "--end-of-options", word)
    }
    return verify(name).flatMap { $0.allSatisfy(\.isHexDigit) ? verify($0 + "^{commit}") : nil }
  }

  private static func isShallow(_ repository: Repository) -> Bool {
    repository.line("rev-parse", "--is-shallow-repository") == "true"
  }

  private static func remotes(of repository: Repository) -> [String] {
    ((try? repository.records(["remote"], separator: 10)) ?? []).sorted { $0 == "origin" && $1 != "origin" }
  }

  private static func commit(_ name: String, in repository: Repository) throws(CommandFailure) -> Commit {
    if let id = id(of: name, in: repository) { return Commit(name: name, id: id) }
    let ends = name.replacing("...", with: "..").split(separator: "..").map { shellWord(String($0)) }
    if name.contains(".."), !ends.isEmpty {
      throw .usage(
        "\(name) is a range, not a commit", help: "run `imagegen review \(ends.joined(separator: " "))`")
    }
    let remotes = remotes(of: repository)
    let unknown = "the repository has no commit named \(name)"
    if let remote = remotes.first(where: { id(of: "\($0)/\(name)", in: repository) != nil }) {
      throw .usage(unknown, help: "did you mean \(remote)/\(name)?")
    }
    guard !name.isEmpty, !name.hasPrefix("-"), isShallow(repository) else {
      throw .usage(
        unknown,
        help: remotes.contains { name.hasPrefix($0 + "/") }
          ? fetching(name, in: repository)
          : "name a branch, a tag or a commit; `git branch --all` lists branches")
    }
    throw CommandFailure(
      status: .environment, message: "this shallow clone has no commit named \(name)",
      help: fetching(name, in: repository))
  }

  /// The command that brings a revision with its history. Shallow clones are mostly set up to fetch one branch only.
  private static func fetching(_ revision: String, in repository: Repository) -> String {
    let name = String(revision.prefix { $0 != "~" && $0 != "^" })
    let remotes = remotes(of: repository)
    let run = { (words: [String]) in
      let options = isShallow(repository) ? ["--unshallow"] : []
      return "`" + (["git", "fetch"] + options + words).map(shellWord).joined(separator: " ") + "`"
    }
    if let remote = remotes.first(where: { name.hasPrefix($0 + "/") }) {
      return "run " + run([remote, "+refs/heads/\(name.dropFirst(remote.count + 1)):refs/remotes/\(name)"])
    }
    let remote = remotes.first ?? "origin"
    let isHash = name.count >= 7 && name.allSatisfy(\.isHexDigit)
    if isHash, name.count >= 40 { return "run " + run([remote, name]) }
    if isHash { return "run " + run([remote, "+refs/heads/*:refs/remotes/\(remote)/*"]) }
    if id(of: name, in: repository) != nil { return "run " + run([remote]) }
    return "run \(run([remote, "\(name):\(name)"])), or for a tag \(run([remote, "tag", name]))"
  }
}
