internal import Diagnostics
internal import Digests
internal import Host
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// What a machine needs before it can take part in a rollout: the installer, release keys, and its name.
struct Supplies: Sendable {
  private let installer: [UInt8]
  private let digest: String
  private var keys: [(path: String, bytes: [UInt8])] = []

  init(_ secrets: SecretFolder) throws(CommandFailure) {
    guard let path = try? HostLibraries.installerPath(), (try? HostLibraries.of(path))?.isEmpty == true else {
      throw CommandFailure(
        status: .environment, message: "the static imagegen-install is not next to imagegen",
        help: "run `scripts/build`, or install imagegen from its package")
    }
    do throws(HostError) {
      installer = try HostFile.read(path, limit: 64 << 20)
      for file in try secrets.releaseFiles() where !file.isPrivate {
        if let bytes = try? secrets.read(file) { keys.append(("/etc/imagegen/keys.d/" + file.name, bytes)) }
      }
    } catch {
      throw .environment(error)
    }
    digest = SHA256.digest(of: installer).description
  }

  /// Brings what the node lacks. Keys only go where there are none: changing whom a node trusts is the operator's act.
  func bring(to node: DeploymentNode, _ answer: NodeAnswer, _ context: RunContext)
    async throws(ConnectionFailure) -> Report
  {
    var outcome = NodeShell.Outcome()
    if answer.installer != digest {
      context.tell(node, "gets imagegen-install")
      outcome = try await context.shell.install(installer, digest: digest, on: node.host)
    }
    // The pinned host key says which node a bare machine is, whatever its provider has named it.
    let name =
      answer.status?.release == nil
      ? [(path: "/etc/imagegen/node", bytes: Array((node.identity + "\n").utf8))] : []
    for file in node.isNixOS ? [] : name + (answer.hasKeys ? [] : keys) where outcome.isDone {
      outcome = try await context.shell.add(file.bytes, as: file.path, on: node.host)
    }
    return context.refusal(outcome, node, "cannot be prepared")
  }
}
