public import Diagnostics
import SystemdUnits

/// SY018
public enum UnknownSpecifier {
  public static let rule = Rule(
    "SY018", "unknown-specifier", .error,
    finds: """
      A `%` followed by a digit, as in a URL, or by a letter that is not a specifier, and a specifier that cannot be \
      part of a unit's name.
      """,
    why: "systemd refuses a service whose command line contains one, and ignores other settings with one.",
    example: "[Service]\nExecStart=/bin/curl -w %Q",
    instead: "[Service]\nExecStart=/bin/curl -w %%Q")

  static let unitRule = UnitRule(
    rule, traits: [.restsOnKeptWords, .judgesValue],
    .setting { item, report in
      guard let kind = item.setting.kind, item.setting.value.utf8.contains(UInt8(ascii: "%")),
        item.expandsSpecifiers
      else { return }
      // Only the name of a credential has specifiers.
      let isCredential = item.setting.key == .setCredential || item.setting.key == .setCredentialEncrypted
      let value = isCredential ? String(item.maskedValue.prefix { $0 != ":" }) : item.maskedValue
      let bytes = Array(value.utf8)
      // Beside `%20`, the `%C` of `%C3` is probably text too. A later systemd may also know more letters.
      let hasSpecifier: Bool = Specifiers.offsets(in: value).contains {
        Specifiers.isKnown(bytes[$0 + 1], version: .max)
      }
      for offset in offsets(in: value, item.context.settings) {
        if item.setting.key == .temporaryFileSystem, isInMountOptions(offset, of: bytes) { continue }
        let letter = Character(Unicode.Scalar(bytes[offset + 1]))
        // An install script may replace `%FIND_PORT`, and would leave the added % behind.
        let mayBePlaceholder =
          bytes[(offset + 1)...].prefix(3).count { (0x41...0x5a).contains($0) || $0 == 0x5f } == 3
        let finding = item.atValue(
          rule, "%\(letter) is not a specifier", offset..<offset + 2,
          help: "write %%\(letter) for the literal text",
          fix: item.replacing(
            offset..<offset + 1, by: "%%", mayBePlaceholder || hasSpecifier ? .unsafe : item.setting.mending))
        report.add(finding)
      }
      for finding in SpecifiersInUnitNames.findings(in: item) { report.add(finding) }
    })

  /// Returns whether an offset is behind the colon of a word such as `/var:ro`.
  private static func isInMountOptions(_ offset: Int, of value: [UInt8]) -> Bool {
    value[..<offset].last { ": \t".utf8.contains($0) } == UInt8(ascii: ":")
  }

  /// The offsets in a value of each `%` that systemd cannot expand.
  public static func offsets(in value: String, _ settings: LintSettings) -> [Int] {
    let bytes = Array(value.utf8)
    return Specifiers.unknown(in: value, version: settings.systemdVersion).filter { offset in
      // `%D/web` is a directory in a later systemd, which the unit may be for.
      settings.isVersionGiven || !Specifiers.isKnown(bytes[offset + 1], version: .max)
        || bytes.dropFirst(offset + 2).first != UInt8(ascii: "/")
    }
  }
}

extension SettingCase {
  /// Whether the targeted version of systemd expands specifiers in the value.
  var expandsSpecifiers: Bool {
    syntax?.expandsSpecifiers(in: context.settings.systemdVersion)
      ?? (setting.kind?.expandsSpecifiers == true)
  }
}

extension DirectiveKind {
  /// Whether systemd looks for specifiers in values of this kind.
  var expandsSpecifiers: Bool {
    switch self {
    case .exec, .string, .environ, .units, .unit, .path, .paths, .bindPaths, .file, .condition, .listen,
      .slice:
      true
    default: false
    }
  }
}
