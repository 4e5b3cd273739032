internal import Diagnostics
internal import Digests
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections
internal import Pipeline
internal import RolloutPlanning
internal import SecretStore

/// The files that a machine needs before it can take part in a rollout: the installer, release keys, and
/// its name.
struct NodePrerequisites: Sendable {
  struct File {
    let path: String
    let bytes: [UInt8]
  }

  /// The version of the installer that comes with the tool.
  static let installerVersion: DottedVersion = .init(ToolVersion.number)

  /// The installer's executable, which is empty for a node that needs none.
  let installer: [UInt8]
  private let installerDigest: String
  private(set) var releaseKeys: [File] = []
  /// Identifiers of the release keys that `secrets rekey` has replaced.
  let previousKeyIDs: Set<String>

  /// Reads the installer and the public release keys for each node, or returns the error. The installer of an
  /// architecture is read once.
  static func load(for nodes: [FleetNode], store: SecretFolder) -> [Name: Result<Self, any Error>] {
    var byArchitecture: [Architecture?: Result<Self, any Error>] = [:]
    return nodes.reduce(into: [:]) { prerequisites, node in
      let architecture = node.installerArchitecture
      if byArchitecture[architecture] == nil {
        byArchitecture[architecture] = Result {
          try NodePrerequisites(store: store, installerArchitecture: architecture)
        }
      }
      prerequisites[node.name] = byArchitecture[architecture]
    }
  }

  /// Reads the public release keys from the store, and the installer if an architecture is given.
  private init(store: SecretFolder, installerArchitecture: Architecture?) throws {
    if let installerArchitecture {
      installer = try InstallerFile(for: installerArchitecture).require()
    } else {
      installer = []
    }
    previousKeyIDs = try store.previousReleaseKeyIDs()
    // release.pub first: a run that is killed after another signer's key must not lock the fleet's store out.
    for file in try store.releaseFiles().reversed() where !file.isPrivate {
      if let bytes = try? store.read(file) {
        releaseKeys.append(File(path: "\(NodeTrust.directory)/\(file.name)", bytes: bytes))
      }
    }
    installerDigest = SHA256.digest(of: installer).description
  }

  /// Returns whether the node's installer must be replaced with the one that comes with this tool.
  ///
  /// A newer installer stays: it reads what earlier versions build, and this one may not read what it has
  /// installed. One that fails where this one does not is always replaced.
  func replacesInstaller(of answer: NodeAnswer) -> Bool {
    if answer.isBorrowed { return true }
    let hasNewerInstaller = answer.installerVersion.map { $0 > Self.installerVersion } ?? false
    return answer.installer != installerDigest && !hasNewerInstaller
  }

  /// Copies the installer, the public release keys and the node's name to the node, as far as it needs them.
  func install(on node: FleetNode, answer: NodeAnswer, context: ExecutionContext)
    async throws(ConnectionFailure) -> Report
  {
    var outcome = NodeShell.Outcome()
    if node.system.needsInstaller, replacesInstaller(of: answer) {
      context.log("gets imagegen-install", on: node)
      outcome = try await context.shell.install(installer, digest: installerDigest, on: node.host)
      // Its disk may be full, and the installer that has brought its releases can also roll back to them.
      if !outcome.isDone, context.options.goal == .rollback, answer.installer != nil, !answer.isBorrowed {
        context.log("keeps the one that it has: \(outcome.message)", on: node)
        outcome = NodeShell.Outcome()
      }
    }
    let files = node.driver.initialFiles(for: node, answer: answer, prerequisites: self)
    for file in files where outcome.isDone {
      outcome = try await context.shell.add(file.bytes, as: file.path, on: node.host)
    }
    return context.findings(for: outcome, on: node, message: "cannot be prepared")
  }
}
