internal import FleetModel

/// The keys of a node's `netboot`.
enum NetbootKeys {
  static let schema: ObjectSchema = .init(
    "network boot", keys: [uuid, serial, tagged, image, drivers, firmwareFiles])

  static let uuid: Key<SystemUUID> = .init(
    "uuid", type: systemUUID,
    summary: "SMBIOS UUID that the firmware reports. Selects the boot script if no MAC address matches.",
    example: "3f1e0a52-7a4b-4c39-9d5e-0a1b2c3d4e5f")

  static let serial: Key<String> = .init(
    "serial", type: serialNumber, summary: "SMBIOS serial number that the firmware reports.",
    example: "CZ1234567A")

  static let tagged: DefaultedKey<Bool> = .init(
    "tagged", type: Grammar.boolean,
    summary: "Whether the firmware is set to boot in the tagged VLAN in which the node has its address.",
    default: "false", example: "true")

  static let image: Field = .init(
    "image", type: .variants(NetbootImageKeys.variants), summary: "What the node boots.",
    default: .described("the newest full kernel in `/boot`, else Debian's"),
    example: "{package: linux-image-amd64}")

  static let drivers: DefaultedKey<DriverSet> = .init(
    "drivers", type: Grammar.cases(),
    summary: "Drivers in the built-in image: for virtual machines, common servers, or all.",
    default: "server", example: "all")

  static let firmwareFiles: ListKey<String> = .init(
    "firmware-files", of: hostPath,
    summary: """
      Firmware that drivers load: Debian packages named firmware-…, or directories like /lib/firmware.
      """,
    example: "[firmware-bnx2x]")

  /// The grammar of a path on the host that publishes the boot files.
  static let hostPath: ScalarType = .init(
    "an absolute path, or one relative to the fleet's directory", pattern: "^[^ ]+$",
    normalize: PathText.normalizedDirectory, refusal: PathText.characterRefusal
  ) { Grammar.path.accepts($0) || Grammar.sibling.accepts($0) }

  /// A UUID as in RFC 9562. Firmware reports it in upper or lower case.
  private static let systemUUID: ParsedGrammar<SystemUUID> = ScalarType(
    "a UUID such as 3f1e0a52-7a4b-4c39-9d5e-0a1b2c3d4e5f that only this machine has",
    pattern: "^[0-9A-Fa-f]{8}(-[0-9A-Fa-f]{4}){3}-[0-9A-Fa-f]{12}$", isUnique: true
  ) { SystemUUID($0) != nil && !Netboot.stockIdentities.contains($0.lowercased()) }.parsed(
    by: SystemUUID.init)

  private static let serialNumber: ScalarType = .init(
    "a serial number that only this machine has"
  ) { text in
    // VMware's serial numbers have spaces.
    let isName = Grammar.fileName.accepts(text.replacing(" ", with: "_"))
    return isName && !text.hasPrefix(" ") && !text.hasSuffix(" ")
      && !Netboot.stockIdentities.contains(text.lowercased())
  }
}
