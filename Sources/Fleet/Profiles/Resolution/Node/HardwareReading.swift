internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Reads a report of nixos-facter (its README, "report.json"). It is JSON, which is YAML as well; older ones have
/// fractions, which our JSON does not.
enum HardwareReading {
  /// Why a file is no report.
  struct Failure: Error {
    let reason: String
  }

  /// The parts of a report that a profile can be held against.
  static func report(
    _ bytes: [UInt8], at path: Sourced<String>, source: SourceID
  ) throws(Failure) -> HardwareReport {
    let text = joiningSurrogates(bytes)
    let parsed = YAMLDocument.parse(text, source: source)
    guard let tree = parsed.value else {
      let finding = parsed.report.sorted.first
      let line = text.prefix(Int(finding?.span?.start ?? 0)).count { $0 == UInt8(ascii: "\n") } + 1
      throw Failure(reason: "\(finding?.message ?? "no value") in line \(line)")
    }
    guard let system = tree.member(named: "system")?.scalarText,
      let hardware = tree.member(named: "hardware"),
      tree.member(named: "version")?.scalarText != nil
    else {
      let missing = ["version", "system", "hardware"].filter { tree.member(named: $0) == nil }
      throw Failure(
        reason: missing.isEmpty
          ? "its keys have other types" : "it has no " + missing.joined(separator: " and no "))
    }
    var report = HardwareReport(
      path: path, system: system, firmware: firmware(tree),
      disks: (hardware.member(named: "disk")?.elements ?? []).compactMap(disk))
    report.isVirtual = tree.member(named: "virtualisation")?.scalarText.map { $0 != "none" }
    return report
  }

  /// JSON escapes a character above U+FFFF as two halves (RFC 8259, 7), which YAML does not put together.
  private static func joiningSurrogates(_ bytes: [UInt8]) -> [UInt8] {
    guard bytes.contains(UInt8(ascii: "\\")) else { return bytes }
    var text: [UInt8] = []
    text.reserveCapacity(bytes.count)
    var offset = 0
    while offset < bytes.count {
      guard bytes[offset] == UInt8(ascii: "\\") else {
        text.append(bytes[offset])
        offset += 1
        continue
      }
      guard let high = escape(bytes, at: offset), (0xd800...0xdfff).contains(high) else {
        text += bytes[offset..<min(offset + 2, bytes.count)]
        offset += 2
        continue
      }
      if high < 0xdc00, let low = escape(bytes, at: offset + 6), (0xdc00...0xdfff).contains(low),
        let scalar = Unicode.Scalar(0x10000 + (high - 0xd800) << 10 + (low - 0xdc00))
      {
        text += String(scalar).utf8
        offset += 12
      } else {
        text += "\u{fffd}".utf8
        offset += 6
      }
    }
    return text
  }

  /// The value of `\uXXXX` at an offset.
  private static func escape(_ bytes: [UInt8], at offset: Int) -> UInt32? {
    guard offset + 6 <= bytes.count, bytes[offset] == UInt8(ascii: "\\"),
      bytes[offset + 1] == UInt8(ascii: "u")
    else { return nil }
    return UInt32(String(decoding: bytes[offset + 2..<offset + 6], as: UTF8.self), radix: 16)
  }

  private static func firmware(_ report: YAMLNode) -> DiskRequest.Firmware? {
    switch report.member(named: "uefi")?.member(named: "supported")?.scalarText {
    case "true": .uefi
    case "false": .bios
    default: nil
    }
  }

  private static func disk(_ node: YAMLNode) -> HardwareReport.Disk? {
    let names = node.member(named: "unix_device_names")?.elements.compactMap(\.scalarText) ?? []
    guard !names.isEmpty, node.member(named: "is")?.member(named: "not_ready")?.scalarText != "true" else {
      return nil
    }
    let serial = node.member(named: "serial")?.scalarText.flatMap { $0.isEmpty ? nil : $0 }
    return HardwareReport.Disk(names: names, size: size(node), serial: serial)
  }

  /// So many blocks of so many bytes.
  private static func size(_ node: YAMLNode) -> ByteCount? {
    for resource in node.member(named: "resources")?.elements ?? []
    where resource.member(named: "type")?.scalarText == "size" {
      guard let count = resource.member(named: "value_1")?.scalarText.flatMap(UInt64.init),
        let bytes = resource.member(named: "value_2")?.scalarText.flatMap(UInt64.init)
      else { continue }
      let (product, isTooLarge) = count.multipliedReportingOverflow(by: bytes)
      if !isTooLarge { return ByteCount(bytes: product) }
    }
    return nil
  }
}
