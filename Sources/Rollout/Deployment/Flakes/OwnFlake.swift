public import Diagnostics
internal import Encodings
internal import Host
internal import RolloutPlanning
internal import SecretStore

/// The user's flake, and what Nix may copy of its directory into the store.
public struct OwnFlake: Sendable {
  /// Absolute, without links.
  public let directory: String
  private let privateFiles: PrivateFiles

  /// - Parameters:
  ///   - secrets: Where the secrets of all fleets are.
  ///   - out: Where their results are.
  public init(directory: String, secretsDirectory secrets: String, outputDirectory out: String) {
    // Nix refuses a repository that it reaches through a link.
    self.directory = PrivateFiles.real(directory)
    privateFiles = PrivateFiles(secrets: secrets, out: out)
  }

  /// The names of its `nixosConfigurations`.
  ///
  /// - Parameter again: The command that asks.
  public func listConfigurations(retryCommand again: String) async -> Checked<[String]> {
    do throws(FlakeError) {
      let names = try await evaluate(["nixosConfigurations"], applying: "builtins.attrNames")?.elements ?? []
      guard !names.isEmpty else {
        throw FlakeError(message: "its nixosConfigurations are empty", remedy: "add one")
      }
      return Checked(names.compactMap(\.text))
    } catch {
      var failure: FlakeError = error
      if failure.isAttributeMissing {
        failure.remedy =
          "give the flake `nixosConfigurations`; for a hive of colmena, that is `self.colmenaHive.nodes`"
      }
      return Checked(
        nil, failure.report(summary: "cannot list the machines of \(shown("flake.nix"))", retryCommand: again)
      )
    }
  }

  /// The relative path to it from a directory, which need not exist.
  public func relativePath(from start: String) -> String {
    WorkingFolder.way(from: PrivateFiles.real(start), to: directory)
  }

  func evaluate(_ attribute: [String], applying function: String, messages: NixMessages = NixMessages())
    async throws(FlakeError) -> JSONValue?
  {
    var source: FlakeSource = try source()
    source.messages = messages
    do throws(FlakeError) { return try await source.evaluate(attribute, applying: function) } catch {
      var failure = error
      let unseen = Git(directory: directory).files("--others", "--exclude-standard", "*.nix") ?? []
      if failure.isLockOutdated {
        failure.remedy = "run `nix flake lock` and `git add flake.lock` in \(directory)"
      } else if !failure.nixOutput.isEmpty, !unseen.isEmpty {
        failure.remedy += " (Nix does not see \(unseen.abridged()) before `git add`)"
      }
      throw failure
    }
  }

  /// Builds an output by way of the flake if that has settings for Nix, such as its caches. That evaluates it once more.
  func buildIfFlakeHasNixConfig(_ attribute: [String], messages: NixMessages) async throws(FlakeError) {
    // Nix takes them only as a literal attribute of this file.
    guard
      (try? HostFile.read(directory + "/flake.nix", limit: 16 << 20))?.contains(Array("nixConfig".utf8))
        == true
    else { return }
    var source: FlakeSource = try source()
    source.messages = messages
    try await source.build(attribute: attribute)
  }

  private func source() throws(FlakeError) -> FlakeSource {
    guard Self.exists(directory + "/flake.nix") else {
      throw FlakeError(
        message: "\(shown("flake.nix")) does not exist", remedy: "name the directory of your flake")
    }
    guard let root = WorkingFolder.nearest(from: directory, containing: [".git"]) else {
      return try wholeDirectory()
    }
    let git = Git(directory: root)
    guard let tracked = git.files() else {
      throw FlakeError(
        message: "git cannot read the repository \(root)", remedy: "make `git status` work there")
    }
    guard Git(directory: directory).tracks("flake.nix") else {
      throw FlakeError(
        message: "git does not track \(shown("flake.nix")), so Nix does not see it",
        remedy: "`git add` the flake's files")
    }
    let exposed = tracked.filter { privateFiles.contains(WorkingFolder(root).absolute($0)) }
    guard exposed.isEmpty else {
      throw FlakeError(
        rule: OwnFlakeRules.exposure,
        message: "git tracks \(exposed.abridged()), which Nix would copy into its store",
        remedy: "take plain secrets and results out of git with `git rm --cached`")
    }
    let below = WorkingFolder.relative(directory, to: root) ?? ""
    let query =
      (below.isEmpty ? [] : ["dir=" + FlakeSource.percentEncoded(below)])
      + (git.isShallow ? ["shallow=1"] : [])
    return FlakeSource(
      directory: root,
      reference: FlakeSource.reference(toRepository: root)
        + (query.isEmpty ? "" : "?" + query.joined(separator: "&")))
  }

  /// Without git, nothing says which files belong to the flake.
  private func wholeDirectory() throws(FlakeError) -> FlakeSource {
    let ours = privateFiles.directories.first { WorkingFolder.relative($0, to: directory) != nil }
    guard let found = ours ?? PrivateFiles.search(directory, for: [".git", "secrets"]) else {
      return FlakeSource(directory: directory)
    }
    throw FlakeError(
      rule: OwnFlakeRules.exposure,
      message:
        "the flake is not in git, so Nix would copy all of its directory, with \(found), into its store",
      remedy: "run `git init` in \(directory), and `git add` the flake's files")
  }

  private func shown(_ file: String) -> String { WorkingFolder().shown(directory + "/" + file) }

  private static func exists(_ path: String) -> Bool { (try? HostFile.status(path)) != nil }
}
