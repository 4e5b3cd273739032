internal import Diagnostics
internal import Digests
internal import FleetModel
internal import Host
internal import NodeConnections
internal import Pipeline
internal import RolloutPlanning
internal import SecretStore

/// What a machine needs before it can take part in a rollout: the installer, release keys, and its name.
struct Supplies: Sendable {
  struct File {
    let path: String
    let bytes: [UInt8]
  }

  /// That of the installer, which comes with the tool.
  static let version = DottedVersion(ToolVersion.number)

  let installer: [UInt8]
  private let digest: String
  private(set) var keys: [File] = []
  /// Identifiers of the release keys that `secrets rekey` has replaced.
  let formerKeys: Set<String>

  /// Those of each node, or why it has none. The installer of an architecture is read once.
  static func each(for nodes: [DeploymentNode], _ secrets: SecretFolder) -> [Name: Result<
    Supplies, CommandFailure
  >] {
    var known: [Architecture?: Result<Supplies, CommandFailure>] = [:]
    return nodes.reduce(into: [:]) { supplies, node in
      let architecture: Architecture? = installerArchitecture(of: node)
      if known[architecture] == nil {
        known[architecture] = Result { () throws(CommandFailure) in
          try Supplies(secrets, installerFor: architecture)
        }
      }
      supplies[node.name] = known[architecture]
    }
  }

  /// Empty for a node that needs none.
  static func installer(for node: DeploymentNode) throws(CommandFailure) -> [UInt8] {
    guard let architecture = installerArchitecture(of: node) else { return [] }
    return try InstallerFile(for: architecture).require()
  }

  private static func installerArchitecture(of node: DeploymentNode) -> Architecture? {
    node.system.needsInstaller ? node.profile.target.architecture.value : nil
  }

  private init(_ secrets: SecretFolder, installerFor architecture: Architecture?) throws(CommandFailure) {
    if let architecture {
      installer = try InstallerFile(for: architecture).require()
    } else {
      installer = []
    }
    do throws(HostError) {
      formerKeys = try secrets.formerReleaseKeyIDs()
      // release.pub first: a run that is killed after another signer's key must not lock the fleet's store out.
      for file in try secrets.releaseFiles().reversed() where !file.isPrivate {
        if let bytes = try? secrets.read(file) {
          keys.append(File(path: "\(NodeTrust.directory)/\(file.name)", bytes: bytes))
        }
      }
    } catch {
      throw .environment(error)
    }
    digest = SHA256.digest(of: installer).description
  }

  /// A newer installer stays: it reads what earlier versions build, and this one may not read what it has installed. One
  /// that fails where this one does not goes in any case.
  func replacesInstaller(of answer: NodeAnswer) -> Bool {
    answer.isBorrowed
      || answer.installer != digest && answer.installerVersion.map { $0 <= Self.version } ?? true
  }

  /// Brings what the node lacks.
  func bring(to node: DeploymentNode, _ answer: NodeAnswer, _ context: RunContext)
    async throws(ConnectionFailure) -> Report
  {
    var outcome = NodeShell.Outcome()
    if node.system.needsInstaller, replacesInstaller(of: answer) {
      context.tell(node, "gets imagegen-install")
      outcome = try await context.shell.install(installer, digest: digest, on: node.host)
      // Its disk may be full, and the installer that has brought its releases can also go back to them.
      if !outcome.isDone, context.choices.goal == .rollback, answer.installer != nil, !answer.isBorrowed {
        context.tell(node, "keeps the one that it has: \(outcome.message)")
        outcome = NodeShell.Outcome()
      }
    }
    for file in node.system.files(for: node, answer, self) where outcome.isDone {
      outcome = try await context.shell.add(file.bytes, as: file.path, on: node.host)
    }
    return context.refusal(outcome, node, "cannot be prepared")
  }
}
