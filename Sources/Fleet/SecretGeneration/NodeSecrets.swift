public import FleetModel

/// The secret material that one node needs for itself.
public struct NodeSecrets: Sendable {
  /// The node.
  public var node: Sourced<Name>
  /// Its certificates, each with the profile line that asks for it.
  public var certificates: [Sourced<CertificateRequest>]
  /// Declared secrets that it has of its own.
  public var secrets: [Sourced<Name>]
  /// Whether it gets its ssh host key from here.
  public var hasHostKey: Bool

  /// Lists what a node needs.
  public init(
    node: Sourced<Name>, certificates: [Sourced<CertificateRequest>], secrets: [Sourced<Name>],
    hasHostKey: Bool
  ) {
    self.node = node
    self.certificates = certificates
    self.secrets = secrets
    self.hasHostKey = hasHostKey
  }

  /// Takes what a node needs from its deliveries, each piece once.
  public init(_ node: Node) {
    self.init(node: node.name, certificates: [], secrets: [], hasHostKey: false)
    var requests = Set<CertificateRequest>()
    var names = Set<Name>()
    for passphrase in node.diskSecrets where passphrase.scope == .node {
      names.insert(passphrase.secret.value)
      secrets.append(passphrase.secret)
    }
    if let power = node.power, power.secret.scope.value == .node {
      secrets.append(Sourced(power.secret.name.value, power.address.origin))
    }
    for delivery in node.deliveries {
      let origin = delivery.path.origin
      switch delivery.reference {
      case .certificate(let request), .certificateKey(let request):
        if requests.insert(request).inserted { certificates.append(Sourced(request, origin)) }
      case .secret(let name, .node), .givenCertificate(let name, .node):
        if names.insert(name).inserted { secrets.append(Sourced(name, origin)) }
      case .hostKey, .hostPublicKey: hasHostKey = true
      case .passphrase: break
      case .secret(_, .fleet), .givenCertificate(_, .fleet), .givenKey, .variables, .authorityCertificate,
        .clusterConfig:
        break
      }
    }
  }
}
