public import Diagnostics
internal import Host
internal import Pipeline
internal import Profiles

/// `lab up --from`: the lab's hosts get the release of another commit, so that the next `deploy` is an update.
public struct EarlierCommit {
  private let revision: String
  private let fleet: String
  private let commit: String
  private let repository: String
  /// The way from the repository to the fleet's directory.
  private let prefix: String

  /// - Parameter profiles: The directory of fleet.yaml.
  public init(_ revision: String, fleet: String, profiles: String) throws(CommandFailure) {
    let git: Git = Git(directory: profiles)
    guard let repository = git.line("rev-parse", "--show-toplevel"),
      let prefix = git.line("rev-parse", "--show-prefix")
    else {
      throw CommandFailure(
        status: .findings, message: "--from needs git, and \(profiles) in a repository", help: "remove --from"
      )
    }
    guard let commit = git.line("rev-parse", "--verify", "--end-of-options", revision + "^{commit}"),
      git.line("rev-parse", "--verify", "\(commit):\(prefix)fleet.yaml") != nil
    else {
      throw CommandFailure(
        status: .findings, message: "\(revision) is not a commit that has \(prefix)fleet.yaml",
        help: "choose one of `git log --oneline -- \(profiles)`")
    }
    self.fleet = fleet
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
    try checkOut(in: directory)
    tell("deploying \(revision) first")
    let places: [String] = ["--profiles", "\(directory)/\(prefix)", "--out", out]
    for words in [["up", "--quiet"] + options, ["deploy", "--yes", "--start-empty"]] {
      var said: String = ""
      let status: ExitStatus = try OwnProgram.run(["lab"] + words + places + nodes) { said = $0 }
      guard status != .done else { continue }
      tell(said)
      throw CommandFailure(
        status: status, message: "cannot deploy \(revision) in the lab",
        help: "choose another commit for --from")
    }
  }

  private func checkOut(in directory: String) throws(CommandFailure) {
    let (failure, help): (String, String) = (
      "cannot check out \(revision)", "check that `git checkout \(revision)` works"
    )
    let git: Git = Git(directory: directory)
    do throws(Git.Failure) {
      _ = try git.records(["clone", "--quiet", "--shared", "--no-checkout", "--", repository, "."])
      _ = try git.records(["-c", "core.hooksPath=/dev/null", "checkout", "--quiet", "--detach", commit])
    } catch {
      throw CommandFailure(status: .environment, message: "\(failure): \(error.message)", help: help)
    }
    // Payloads are often fetched, not committed. Their digests in the commit's profiles decide whether they fit.
    let payloads: [String] = try FleetSelection(profiles: "\(directory)/\(prefix)", fleet: fleet).parts
      .flatMap(\.context.profiles.payloads)
    guard !payloads.isEmpty else { return }
    try DownloadCache.run(
      ["bash", "-c", Resource.copyUntracked, "copy-untracked", repository] + payloads, in: directory,
      failure: failure, help: help)
  }
}
