internal import Digests
internal import FleetModel
internal import Host
internal import NodeConnections

/// The secrets and certificates of a node, as `build` wrote them to `extra-files`.
struct DeliveredSecrets: Sendable {
  private let directory: String
  /// All files, by their paths on the node.
  let paths: [String]
  /// Certificates, those of CAs included.
  private(set) var certificates: [String] = []
  /// Certificates of CAs.
  private(set) var authorities: [(name: Name, path: String)] = []

  init(_ node: Node, directory: String) {
    self.directory = directory
    let others =
      [node.clusterConfig?.path.description].compactMap(\.self) + node.target.nodeSystem.secrets(of: node)
    paths = Set(node.deliveries.map(\.path.value.description) + others).sorted()
    for delivery in node.deliveries {
      let path = delivery.path.value.description
      switch delivery.reference {
      case .hostKey, .hostPublicKey, .clusterConfig, .secret, .certificateKey, .givenKey, .variables: break
      case .certificate, .givenCertificate: certificates.append(path)
      case .authorityCertificate(let name):
        certificates.append(path)
        authorities.append((name, path))
      }
    }
  }

  func bytes(of path: String) -> [UInt8]? { try? HostFile.read(directory + path, limit: 1 << 20) }

  /// Files that `imagegen secrets` has not created yet.
  var missing: [String] { paths.filter { (try? HostFile.status(directory + $0)) == nil } }

  /// Files that the node lacks, or has with another content.
  func changed(on answer: NodeAnswer) -> [String] {
    paths.filter { path in
      bytes(of: path).map { SHA256.digest(of: $0).description != answer.secrets[path] } ?? false
    }
  }

  /// The files as a tar archive; `nil` if they cannot be read.
  func archive() -> [UInt8]? {
    let files =
      paths.isEmpty ? ["--files-from", "/dev/null"] : ["--directory", directory] + paths.map { "." + $0 }
    guard
      let tar = try? HostProgram.run(
        ["tar", "--owner=0", "--group=0", "--hard-dereference", "-cf", "-"] + files), tar.status == 0
    else { return nil }
    return tar.output
  }
}
