internal import Diagnostics
public import FleetModel

extension Node {
  /// Where ssh reaches a machine that has no system yet: `access.ssh`, or else the static address.
  var installationHost: String {
    guard !access.namesHost, let address = installerSSHAddress ?? addresses.first?.address.value else {
      return access.sshHost.value
    }
    return address.description
  }

  /// Whether the installation starts NixOS's installer with kexec. NixOS's own netboot image is the installer already.
  public var isInstalledWithKexec: Bool {
    if case .nixos = netboot.image?.value { false } else { hasDiskLayout }
  }

  /// The name of the node's own installer in the flake, if the installation depends on it instead of kexec.
  public var requiredInstaller: String? { hasOwnInstaller && !isInstalledWithKexec ? installerName : nil }

  /// The VLAN, bond or bridge through which the installation reaches this node, if no single card leads there.
  public var virtualInstallationLink: Link? {
    let address = IPAddress(installationHost)
    var candidates = links.filter { $0.addresses.contains { $0.address.value == address } }
    // A name or a router's address may lead to any link.
    if candidates.isEmpty { candidates = links.filter { !$0.networks.isEmpty } }
    return candidates.allSatisfy { $0.virtualKind != nil } ? candidates.first : nil
  }

  /// That link, if the installation loses it. The kexec installer restores only the addresses of single cards.
  public var linkLostAfterKexec: Link? { isInstalledWithKexec ? virtualInstallationLink : nil }
}
