/// The keys of a node's `netboot.image`.
enum NetbootImageKeys {
  static let variants: [ObjectSchema] = [
    ObjectSchema("a kernel", keys: [kernel, modules]),
    ObjectSchema("a package", keys: [package]),
    ObjectSchema("a NixOS build", keys: [nixos]),
  ]

  static let kernel: Key<String> = .init(
    "kernel", type: NetbootKeys.hostPath, isRequired: true, summary: "Kernel file.",
    example: "/boot/vmlinuz-6.1.0-40-amd64")

  static let modules: Key<String> = .init(
    "modules", type: NetbootKeys.hostPath, summary: "Kernel modules, /lib/modules/VERSION.",
    defaultDescription: "`lib/modules/VERSION` next to `boot/vmlinuz-VERSION`",
    example: "/lib/modules/6.1.0-40-amd64")

  static let package: Key<String> = .init(
    "package", type: kernelPackage, isRequired: true,
    summary: "Package that contains the kernel, such as linux-image-amd64.", example: "linux-image-amd64")

  static let nixos: Key<String> = .init(
    "nixos", type: NetbootKeys.hostPath, isRequired: true,
    summary: "Directory with the Nix build output: bzImage or Image, initrd and netboot.ipxe.",
    example: "result")

  private static let kernelPackage: ScalarType = .init(
    "a kernel package such as linux-image-amd64", pattern: "^linux-image-[A-Za-z0-9_.+-]+$"
  ) { $0.hasPrefix("linux-image-") && Grammar.fileName.accepts($0) }
}
