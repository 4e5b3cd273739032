extension Node {
  /// Whether the generated flake has a netboot installer for this node alone. The common one knows only single cards with
  /// DHCP, and has no firmware.
  public var hasOwnInstaller: Bool {
    guard target.isNixOS, hasDiskLayout else { return false }
    return !netboot.firmwareFiles.isEmpty || links.contains { $0.virtualKind != nil }
  }

  /// The name of this node's netboot installer among the `nixosConfigurations` of the generated flake.
  public var installerName: String {
    hasOwnInstaller ? "\(name.value)-installer" : target.architecture.value.installerName
  }

  /// The attribute of the generated flake that holds the kernel and the other parts of that installer.
  public var installerBuildAttribute: String { "nixosConfigurations.\(installerName).config.system.build" }
}

extension Link {
  /// What messages call a link that is not a single card.
  public var virtualKind: String? {
    switch kind {
    case .vlan: "VLAN"
    case .bond: "bond"
    case .bridge: "bridge"
    case .ethernet, .named, .wired, .unmanaged: nil
    }
  }
}
