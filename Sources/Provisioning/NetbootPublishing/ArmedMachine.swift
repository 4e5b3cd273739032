internal import Diagnostics
public import DiskGuard
internal import FleetModel
internal import SecretStore

/// A machine whose disks may be wiped.
public struct ArmedMachine: Sendable {
  /// `FLEET/NODE`.
  public let name: String
  public let fleet: String
  public let disks: [OrderedDisk]
  /// When its order expires, in seconds since 1970; `nil` for never.
  public let expiry: Int?
  /// Whether the root knew it as installed before this order.
  public let wasInstalled: Bool
  /// Whether it installs Debian without another command.
  public let installsItself: Bool
  /// Whether nixos-anywhere installs it.
  public let isNixOS: Bool
  public let needsPassphrase: Bool
  /// Whether the store lacks a secret that it needs, or cannot tell.
  public let lacksSecrets: Bool

  init(
    _ node: Node, on terms: WipeTerms, wasInstalled: Bool, installsItself: Bool,
    secrets: SecretStores
  ) {
    self.wasInstalled = wasInstalled
    (name, fleet) = (node.identity, node.fleet.description)
    (disks, expiry) = (terms.disks(of: node), terms.validity?.upperBound)
    (self.installsItself, isNixOS) = (installsItself, node.target.isNixOS)
    needsPassphrase = node.disk?.passphrases.isEmpty == false
    let needed: [SecretFile] = node.deliveries.flatMap {
      SecretSource($0.reference, of: node.name.value)?.files ?? []
    }
    lacksSecrets = (try? secrets.folder(of: node.fleet).missing(among: needed))?.isEmpty != true
  }
}
