public import Diagnostics
internal import Encodings
internal import Host
internal import RolloutPlanning
internal import SecretStore

/// The user's flake. Nix may read it only if that copies no secrets or build results into the Nix store.
public struct OwnFlake: Sendable {
  private static let maximumFileBytes: Int = 16 << 20

  /// The flake's directory, as an absolute path without symbolic links.
  public let directory: String
  private let privateFiles: PrivateFiles

  /// Refers to the flake in `directory`, without reading it yet.
  ///
  /// - Parameters:
  ///   - secretsDirectory: The directory that holds the secrets of all fleets.
  ///   - outputDirectory: The directory that holds their build results.
  public init(directory: String, secretsDirectory: String, outputDirectory: String) {
    // Nix refuses a repository that it reaches through a link.
    self.directory = PrivateFiles.real(directory)
    privateFiles = PrivateFiles(secrets: secretsDirectory, out: outputDirectory)
  }

  /// Returns the names of the flake's `nixosConfigurations`, or a finding if it has none or Nix fails.
  ///
  /// - Parameter retryCommand: The command that a finding tells the operator to run again.
  public func listConfigurations(retryCommand: String) async -> Checked<[String]> {
    do throws(FlakeError) {
      let names = try await evaluate(["nixosConfigurations"], applying: "builtins.attrNames")?.elements ?? []
      guard !names.isEmpty else {
        throw FlakeError(message: "its nixosConfigurations are empty", remedy: "add one")
      }
      return Checked(names.compactMap(\.text))
    } catch {
      var error = error
      if error.isAttributeMissing {
        error.remedy =
          "give the flake `nixosConfigurations`; for a hive of colmena, that is `self.colmenaHive.nodes`"
      }
      return Checked(
        nil, error.report(summary: "cannot list the machines of \(displayPath)", retryCommand: retryCommand)
      )
    }
  }

  /// Returns the relative path to the flake from a directory, which need not exist.
  public func relativePath(from start: String) -> String {
    WorkingFolder.way(from: PrivateFiles.real(start), to: directory)
  }

  /// Applies a Nix function to an output of the flake, and returns the result.
  ///
  /// An error includes advice if the lock is outdated or git does not track some Nix files.
  func evaluate(_ attribute: [String], applying function: String, messages: NixMessages = .init())
    async throws(FlakeError) -> JSONValue?
  {
    var source = try makeSource()
    source.messages = messages
    do throws(FlakeError) {
      return try await source.evaluate(attribute, applying: function)
    } catch {
      var error = error
      let untrackedFiles = Git(directory: directory).files("--others", "--exclude-standard", "*.nix") ?? []
      if error.isLockOutdated {
        error.remedy = "run `nix flake lock` and `git add flake.lock` in \(directory)"
      } else if !error.nixOutput.isEmpty, !untrackedFiles.isEmpty {
        error.remedy += " (Nix does not see \(untrackedFiles.abridged()) before `git add`)"
      }
      throw error
    }
  }

  /// Builds a configuration's system through the flake if that has `nixConfig` settings, such as caches, so that they apply.
  ///
  /// Does nothing otherwise, because building this way evaluates the flake once more.
  func buildIfFlakeHasNixConfig(_ configuration: String, messages: NixMessages) async throws(FlakeError) {
    // Nix accepts the settings only as a literal attribute of this file.
    let contents = try? HostFile.read(directory + "/flake.nix", limit: Self.maximumFileBytes)
    guard let contents, contents.contains(Array("nixConfig".utf8)) else { return }
    var source = try makeSource()
    source.messages = messages
    try await source.build(
      attribute: ["nixosConfigurations", configuration, "config", "system", "build", "toplevel"])
  }

  /// Returns the source through which Nix reads the flake: its git repository, or else its whole directory.
  ///
  /// Throws if Nix would not find the flake, or would copy private files into its store.
  func makeSource() throws(FlakeError) -> FlakeSource {
    guard (try? HostFile.status(directory + "/flake.nix")) != nil else {
      throw FlakeError(
        message: "\(displayPath) does not exist", remedy: "name the directory of your flake")
    }
    guard let root = WorkingFolder.nearest(from: directory, containing: [".git"]) else {
      return try makeDirectorySource()
    }
    return try makeGitSource(root: root)
  }

  /// Returns the source for a flake in the git repository at `root`.
  ///
  /// Throws unless git tracks flake.nix and tracks no plain secrets or build results.
  private func makeGitSource(root: String) throws(FlakeError) -> FlakeSource {
    let git = Git(directory: root)
    guard let trackedFiles = git.files() else {
      throw FlakeError(
        message: "git cannot read the repository \(root)", remedy: "make `git status` work there")
    }
    guard Git(directory: directory).tracks("flake.nix") else {
      throw FlakeError(
        message: "git does not track \(displayPath), so Nix does not see it",
        remedy: "`git add` the flake's files")
    }
    let exposedFiles = trackedFiles.filter { privateFiles.contains(WorkingFolder(root).absolute($0)) }
    guard exposedFiles.isEmpty else {
      throw FlakeError(
        rule: OwnFlakeRules.exposure,
        message: "git tracks \(exposedFiles.abridged()), which Nix would copy into its store",
        remedy: "take plain secrets and results out of git with `git rm --cached`")
    }
    let subdirectory = WorkingFolder.relative(directory, to: root) ?? ""
    var parameters: [String] = []
    if !subdirectory.isEmpty { parameters.append("dir=" + FlakeSource.percentEncoded(subdirectory)) }
    if git.isShallow { parameters.append("shallow=1") }
    let query = parameters.isEmpty ? "" : "?" + parameters.joined(separator: "&")
    return FlakeSource(directory: root, reference: FlakeSource.reference(toRepository: root) + query)
  }

  /// Returns the source for a flake outside git. Throws if its directory contains private files.
  ///
  /// Without git, nothing says which files belong to the flake, so Nix copies all of them.
  private func makeDirectorySource() throws(FlakeError) -> FlakeSource {
    let privateDirectory = privateFiles.directories.first { WorkingFolder.relative($0, to: directory) != nil }
    guard let exposedPath = privateDirectory ?? PrivateFiles.search(directory, for: [".git", "secrets"])
    else {
      return FlakeSource(directory: directory)
    }
    throw FlakeError(
      rule: OwnFlakeRules.exposure,
      message:
        "the flake is not in git, so Nix would copy all of its directory, with \(exposedPath), into its store",
      remedy: "run `git init` in \(directory), and `git add` the flake's files")
  }

  /// The path of flake.nix as messages show it.
  private var displayPath: String { WorkingFolder().shown(directory + "/flake.nix") }
}
