extension Architecture {
  /// The name of this architecture's netboot installer among the `nixosConfigurations` of a generated flake.
  public var installerName: String {
    switch self {
    case .x86_64: "netboot-installer"
    case .aarch64: "netboot-installer-aarch64"
    }
  }
}
