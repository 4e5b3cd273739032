public import Host

/// Keeps the secrets in `out/FLEET` away from git, and their digests away from other users.
public struct OutputPrivacy {
  private static let secretDirectories: [String] = ["extra-files", "disk-keys"]
  private static let digestFiles: [String] = [NodeManifest.name, NodeManifest.sumsName]

  private let fleet: String
  private let outputDirectory: String

  /// Creates the protection of one fleet's output, given the output directory of all fleets.
  public init(ofFleet fleet: String, in outputDirectory: String) {
    self.fleet = fleet
    self.outputDirectory = outputDirectory
  }

  /// Protects the output that an earlier version has written. A directory with other people's files stays as it is.
  public func protectEarlierOutput() throws(HostError) {
    let path = outputDirectory + "/" + fleet
    guard try HostFile.status(path)?.kind == .directory,
      try HostFile.status(path + "/" + IgnoreFile.name) == nil,
      try OwnWork.objection(toReplacingResults: path) == nil
    else { return }
    for entry in try HostFile.list(path) { try hideDigests(in: path + "/" + entry.name) }
    try hideFromGit(path)
  }

  /// Makes a directory with the fleet's output ignore itself, or only its private files if the user commits the others.
  func hideFromGit(_ path: String) throws(HostError) {
    let privatePatterns = (Self.secretDirectories.map { $0 + "/" } + Self.digestFiles).map { "/*/" + $0 }
    let isCommitted = try IgnoreFile.admits(fleet, in: outputDirectory)
    try IgnoreFile.ignoreContent(of: path, matching: isCommitted ? privatePatterns : ["*"])
  }

  private func hideDigests(in nodeDirectory: String) throws(HostError) {
    guard try HostFile.status(nodeDirectory)?.kind == .directory else { return }
    let names = try HostFile.list(nodeDirectory).map(\.name)
    guard names.contains(where: Self.secretDirectories.contains) else { return }
    for name in Self.digestFiles where names.contains(name) {
      try HostFile.setMode(0o600, of: nodeDirectory + "/" + name)
    }
  }
}
