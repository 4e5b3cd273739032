public import FleetModel
public import Host
public import SecretStore

/// The secret material that a fleet needs.
public struct MintingRequest: Sendable {
  /// The fleet: the organization of its authorities.
  public var fleet: Name
  /// In order of name.
  public var authorities: [Authority]
  /// In order of name; those of nodes are minted for the nodes that name them.
  public var secrets: [SecretDeclaration]
  /// In the order they are minted in.
  public var nodes: [NodeSecrets]
  /// Whether bundles are signed.
  public var hasReleaseKey: Bool
  /// A further key to sign bundles with: `keys/release-NAME.key`.
  public var furtherReleaseKey: Name?
  /// Certificates of people and applications, besides those that exist.
  public var clients: [ClientCertificate] = []
  /// Which existing certificates are issued again.
  public var renewal = Renewal.none

  /// Which existing certificates are issued again.
  public enum Renewal: Sendable {
    /// None: what is wrong with them is reported.
    case none
    /// Those that expire soon, and those of the other CA in a rotation.
    case due
    /// All of them, with the names and usages that the profiles have now.
    case all
    /// The same, and each gets a new key.
    case withNewKeys
  }

  /// Lists what a fleet needs.
  public init(
    fleet: Name, authorities: [Authority], secrets: [SecretDeclaration], nodes: [NodeSecrets],
    hasReleaseKey: Bool
  ) {
    self.fleet = fleet
    self.authorities = authorities
    self.secrets = secrets
    self.nodes = nodes
    self.hasReleaseKey = hasReleaseKey
  }

  public typealias Issued = (name: String, authority: Name, files: SecretFile.Pair)

  /// The certificates of nodes, and of the clients that a store has.
  public func certificates(in store: SecretFolder) throws(HostError) -> [Issued] {
    let clients = try ClientCertificate.all([], in: store)
    return (nodes + [clients].compactMap(\.self)).flatMap { owner in
      owner.certificates.map(\.value).map {
        (
          $0.name, $0.authority,
          (.certificateKey($0, of: owner.node.value), .certificate($0, of: owner.node.value))
        )
      }
    }
  }

  /// Takes everything the fleet declares, and what the nodes need.
  public init(fleet: Fleet, nodes: [NodeSecrets], hasReleaseKey: Bool) {
    self.init(
      fleet: fleet.name.value,
      authorities: fleet.authorities.sorted { $0.key < $1.key }.map(\.value),
      secrets: fleet.secrets.sorted { $0.key < $1.key }.map(\.value),
      nodes: nodes, hasReleaseKey: hasReleaseKey)
  }
}
