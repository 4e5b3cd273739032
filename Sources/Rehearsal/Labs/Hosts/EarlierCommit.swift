public import Diagnostics
internal import Host

/// `lab up --from`: the lab's hosts get the release of another commit, so that the next `deploy` is an update.
public struct EarlierCommit {
  private let revision: String
  private let commit: String
  private let repository: String
  /// The way from the repository to the fleet's directory.
  private let prefix: String

  /// - Parameter profiles: The directory of fleet.yaml.
  public init(_ revision: String, profiles: String) throws(CommandFailure) {
    let ask = { (words: [String]) -> String? in
      let result: HostProgram.Result? = try? HostProgram.run(["git", "-C", profiles, "rev-parse"] + words)
      return result?.status == 0 ? String(decoding: result?.output.dropLast() ?? [], as: UTF8.self) : nil
    }
    guard let repository = ask(["--show-toplevel"]), let prefix = ask(["--show-prefix"]) else {
      throw CommandFailure(
        status: .findings, message: "--from needs git, and \(profiles) in a repository", help: "remove --from"
      )
    }
    guard let commit = ask(["--verify", "--end-of-options", revision + "^{commit}"]),
      ask(["--verify", "\(commit):\(prefix)fleet.yaml"]) != nil
    else {
      throw CommandFailure(
        status: .findings, message: "\(revision) is not a commit that has \(prefix)fleet.yaml",
        help: "choose one of `git log --oneline -- \(profiles)`")
    }
    (self.revision, self.commit, self.repository, self.prefix) = (revision, commit, repository, prefix)
  }

  /// Brings the lab up as the commit describes it, and deploys that.
  ///
  /// - Parameters:
  ///   - nodes: The operands of `lab up`.
  ///   - options: Those of `lab up` that the commit's hosts need too.
  public func deploy(_ nodes: [String], out: String, options: [String], tell: (String) -> Void)
    throws(CommandFailure)
  {
    let directory: String
    do throws(HostError) { directory = try HostFile.makeTemporaryDirectory(prefix: "imagegen-lab") } catch {
      throw .environment(error)
    }
    defer { try? HostFile.removeTree(directory) }
    try DownloadCache.run(
      ["bash", "-c", Resource.checkOut, "check-out", repository, commit, prefix], in: directory,
      failure: "cannot check out \(revision)", help: "check that `git checkout \(revision)` works")
    tell("deploying \(revision) first")
    let places: [String] = ["--profiles", "\(directory)/\(prefix)", "--out", out]
    for words in [["up", "--quiet"] + options, ["deploy", "--yes"]] {
      var said: String = ""
      let status: ExitStatus = try OwnProgram.run(["lab"] + words + places + nodes) { said = $0 }
      guard status != .done else { continue }
      tell(said)
      throw CommandFailure(
        status: status, message: "cannot deploy \(revision) in the lab",
        help: "choose another commit for --from")
    }
  }
}
