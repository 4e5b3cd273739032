public import Host
internal import SecretStore

/// Keeps the secrets in `out/FLEET` away from git, and their digests away from other users.
public struct OutputPrivacy {
  private static let digestFiles: [String] = [NodeManifest.name, NodeManifest.sumsName]
  private static let privatePatterns: [String] = (SecretDirectories.names.map { $0 + "/" } + digestFiles).map
  {
    "/*/" + $0
  }

  private let fleet: String
  private let outputDirectory: String

  /// Creates the protection of one fleet's output, given the output directory of all fleets.
  public init(ofFleet fleet: String, in outputDirectory: String) {
    self.fleet = fleet
    self.outputDirectory = outputDirectory
  }

  /// Protects the output that an earlier version has written. Git still sees other people's files in it.
  public func protectEarlierOutput() throws(HostError) {
    let path = outputDirectory + "/" + fleet
    guard try HostFile.status(path)?.kind == .directory,
      try HostFile.status(path + "/" + IgnoreFile.name) == nil
    else { return }
    var hasSecrets = false
    for entry in try HostFile.list(path) where try hideDigests(in: path + "/" + entry.name) {
      hasSecrets = true
    }
    if try OwnWork.objection(toReplacingResults: path) == nil {
      try hideFromGit(path)
    } else if hasSecrets {
      try IgnoreFile.ignoreContent(of: path, matching: Self.privatePatterns)
    }
  }

  /// Makes a directory with the fleet's output ignore itself, or only its private files if the user commits the others.
  func hideFromGit(_ path: String) throws(HostError) {
    let isCommitted = try IgnoreFile.admits(fleet, in: outputDirectory)
    try IgnoreFile.ignoreContent(of: path, matching: isCommitted ? Self.privatePatterns : ["*"])
  }

  /// Closes the lists of digests in a node's output, and returns whether the directory is one that has secrets.
  private func hideDigests(in nodeDirectory: String) throws(HostError) -> Bool {
    guard try HostFile.status(nodeDirectory)?.kind == .directory else { return false }
    let names = try HostFile.list(nodeDirectory).map(\.name)
    guard names.contains(where: SecretDirectories.names.contains) else { return false }
    for name in Self.digestFiles where names.contains(name) {
      try HostFile.setMode(0o600, of: nodeDirectory + "/" + name)
    }
    return true
  }
}
