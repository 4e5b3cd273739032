/// How a node boots from the network.
public struct Netboot: Sendable {
  /// What firmware tells of the machine (SMBIOS type 1).
  public var uuid: Sourced<SystemUUID>?
  /// Its serial number, from the same place.
  public var serial: Sourced<String>?
  /// Whether its firmware is set to boot in a tagged VLAN.
  public var isTagged: Bool = false
  /// What it boots; `nil` for the newest kernel of the host that publishes.
  public var image: Sourced<ImageSource>?
  /// Which drivers the built-in image has.
  public var drivers = DriverSet.server
  /// Packages (`firmware-…`) and directories with firmware files for these drivers.
  public var firmwareFiles: [Sourced<String>] = []

  /// Those of `firmwareFiles` that are packages.
  public var firmwarePackages: [String] {
    firmwareFiles.map(\.value).filter { $0.hasPrefix("firmware-") && !$0.contains("/") }
  }

  /// What boards report whose maker has filled in nothing. Every such board would get the node's boot script.
  public static let stockIdentities: Set<String> = [
    "03000200-0400-0500-0006-000700080009", "00020003-0004-0005-0006-000700080009",
    "12345678-1234-5678-90ab-cddeefaabbcc", "0123456789", "123456789", "1234567890", "none", "unknown",
    "default string", "not specified", "system serial number", "to be filled by o.e.m.",
  ]

  /// Makes one that is known by its cards alone.
  public init() {}
}

/// A selection of drivers for disks and network cards; each contains the one before it.
public enum DriverSet: String, CaseIterable, Sendable {
  case virtual, server, all
}

/// Where the kernel and the first root of a network boot come from. Paths are absolute, or relative to the fleet's folder.
public enum ImageSource: Hashable, Sendable {
  /// A kernel's file, and its modules where its name does not say where they are; the first root is imagegen's.
  case kernel(path: String, modules: String?)
  /// A package of the distribution; the first root is imagegen's.
  case package(String)
  /// The folder of what Nix built: `bzImage` or `Image`, `initrd`, `netboot.ipxe`.
  case nixos(folder: String)
}

/// A UUID (RFC 9562) as iPXE writes it: lower case.
public struct SystemUUID: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// `3f1e0a52-7a4b-4c39-9d5e-0a1b2c3d4e5f`.
  public let description: String

  /// Reads 8, 4, 4, 4 and 12 hexadecimal digits with hyphens between; nothing for any other text, or for the two that
  /// firmware tells where it has none: all zeros, all ones.
  public init?(_ text: String) {
    let text = text.lowercased()
    let parts = text.utf8.split(separator: UInt8(ascii: "-"), omittingEmptySubsequences: false)
    guard parts.map(\.count) == [8, 4, 4, 4, 12],
      parts.allSatisfy({ $0.allSatisfy { (48...57).contains($0) || (97...102).contains($0) } })
    else { return nil }
    let digits = Set(text.utf8).subtracting([UInt8(ascii: "-")])
    guard digits != [UInt8(ascii: "0")], digits != [UInt8(ascii: "f")] else { return nil }
    description = text
  }

  private init(unchecked text: String) { description = text }

  /// The same with its first three fields in the other byte order. Firmware, iPXE and Linux do not always agree on that.
  public var swapped: SystemUUID {
    let text: [UInt8] = Array(description.utf8)
    let places: [Int] = [6, 7, 4, 5, 2, 3, 0, 1, 8, 11, 12, 9, 10, 13, 16, 17, 14, 15]
    let start: [UInt8] = places.map { text[$0] }
    return SystemUUID(unchecked: String(decoding: start + text[places.count...], as: UTF8.self))
  }

  public static func < (left: SystemUUID, right: SystemUUID) -> Bool { left.description < right.description }
}
