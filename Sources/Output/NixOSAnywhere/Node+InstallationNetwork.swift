internal import Diagnostics
public import FleetModel

extension Node {
  /// Where ssh reaches a machine that has no system yet: `access.ssh`, or else the static address.
  var installationHost: String {
    guard !access.namesHost, let address = sshAddress ?? addresses.first?.address.value else {
      return access.sshHost.value
    }
    return address.description
  }

  /// The VLAN, bond or bridge through which the installation reaches this node. The kexec installer restores only the
  /// addresses of single cards.
  public var linkLostAfterKexec: Link? {
    guard hasDiskLayout else { return nil }
    // NixOS's own netboot image is the installer, and needs no kexec.
    if case .nixos = netboot.image?.value { return nil }
    let address = IPAddress(installationHost)
    var candidates = links.filter { $0.addresses.contains { $0.address.value == address } }
    // A name or a router's address may lead to any link.
    if candidates.isEmpty { candidates = links.filter { !$0.networks.isEmpty } }
    return candidates.allSatisfy { $0.virtualKind != nil } ? candidates.first : nil
  }
}

extension Link {
  /// What messages call a link that is not a single card.
  public var virtualKind: String? {
    switch kind {
    case .vlan: "VLAN"
    case .bond: "bond"
    case .bridge: "bridge"
    case .ethernet, .unmanaged: nil
    }
  }
}
