internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `netboot`.
extension NodeSchema {
  static let netboot = ObjectSchema(
    "network boot",
    [
      Field(
        "uuid", .scalar(uuid),
        "SMBIOS UUID that the firmware reports. Selects the boot script if no MAC address matches.",
        example: "3f1e0a52-7a4b-4c39-9d5e-0a1b2c3d4e5f"),
      Field(
        "serial", .scalar(serial), "SMBIOS serial number that the firmware reports.",
        example: "CZ1234567A"),
      Field(
        "tagged", .scalar(Grammar.boolean),
        "Whether the firmware is set to boot in the tagged VLAN in which the node has its address.",
        default: .value("false"), example: "true"),
      Field(
        "image", .variants(images),
        "What the node boots.", default: .described("the newest full kernel in `/boot`, else Debian's"),
        example: "{package: linux-image-amd64}"),
      Field(
        "drivers", .scalar(Grammar.choice(DriverSet.self)),
        "Drivers in the built-in image: for virtual machines, common servers, or all.",
        default: .value("server"), example: "all"),
      Field(
        "firmware-files", .list(.scalar(place), minimum: 0),
        "Firmware that drivers load: Debian packages named firmware-…, or directories like /lib/firmware.",
        example: "[firmware-bnx2x]"),
    ])

  private static let images = [
    ObjectSchema(
      "a kernel",
      [
        Field(
          "kernel", .scalar(place), required: true, "Kernel file.", example: "/boot/vmlinuz-6.1.0-40-amd64"),
        Field(
          "modules", .scalar(place),
          "Kernel modules, /lib/modules/VERSION.",
          default: .described("`lib/modules/VERSION` next to `boot/vmlinuz-VERSION`"),
          example: "/lib/modules/6.1.0-40-amd64"),
      ]),
    ObjectSchema(
      "a package",
      [
        Field(
          "package", .scalar(kernelPackage), required: true,
          "Package that contains the kernel, such as linux-image-amd64.", example: "linux-image-amd64")
      ]),
    ObjectSchema(
      "a NixOS build",
      [
        Field(
          "nixos", .scalar(place), required: true,
          "Directory with the Nix build output: bzImage or Image, initrd and netboot.ipxe.", example: "result"
        )
      ]),
  ]

  /// RFC 9562; firmware tells it in capitals or not.
  private static let uuid = ScalarType(
    "a UUID such as 3f1e0a52-7a4b-4c39-9d5e-0a1b2c3d4e5f that only this machine has",
    pattern: "^[0-9A-Fa-f]{8}(-[0-9A-Fa-f]{4}){3}-[0-9A-Fa-f]{12}$", isUnique: true
  ) { SystemUUID($0) != nil && !Netboot.stockIdentities.contains($0.lowercased()) }

  private static let serial: ScalarType = ScalarType(
    "a serial number that only this machine has"
  ) { text in
    // VMware's have spaces.
    let isName: Bool = Grammar.fileName.accepts(text.replacing(" ", with: "_"))
    return isName && !text.hasPrefix(" ") && !text.hasSuffix(" ")
      && !Netboot.stockIdentities.contains(text.lowercased())
  }

  private static let place = ScalarType(
    "an absolute path, or one relative to the fleet's directory", pattern: "^[^ ]+$",
    normalize: PathText.normalizedDirectory, refusal: PathText.characterRefusal
  ) { Grammar.path.accepts($0) || Grammar.sibling.accepts($0) }

  private static let kernelPackage = ScalarType(
    "a kernel package such as linux-image-amd64", pattern: "^linux-image-[A-Za-z0-9_.+-]+$"
  ) { $0.hasPrefix("linux-image-") && Grammar.fileName.accepts($0) }
}

extension NodeSettings {
  var netboot: Netboot {
    var netboot = Netboot()
    guard let node = tree["netboot"] else { return netboot }
    netboot.uuid = node.sourced("uuid", SystemUUID.init)
    netboot.serial = node.text("serial")
    netboot.isTagged = node.sourced("tagged", Grammar.truth)?.value ?? false
    netboot.drivers = node.sourced("drivers", DriverSet.init)?.value ?? netboot.drivers
    netboot.firmwareFiles = node.list("firmware-files") { $0 }
    if let image = node["image"] {
      let kernel = image.text("kernel")
      netboot.image =
        kernel?.map { .kernel(path: $0, modules: image["modules"]?.scalarText) }
        ?? image.text("package")?.map { .package($0) } ?? image.text("nixos")?.map { .nixos(folder: $0) }
    }
    return netboot
  }
}
