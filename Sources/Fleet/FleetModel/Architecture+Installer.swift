extension Architecture {
  /// The name of this architecture's netboot installer among the `nixosConfigurations` of a generated flake.
  public var installerName: String {
    switch self {
    case .x86_64: "netboot-installer"
    case .aarch64: "netboot-installer-aarch64"
    }
  }

  /// The attribute of a generated flake that holds the kernel and the other parts of that installer.
  public var installerBuildAttribute: String { "nixosConfigurations.\(installerName).config.system.build" }
}
