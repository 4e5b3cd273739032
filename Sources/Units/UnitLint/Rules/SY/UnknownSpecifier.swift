import Diagnostics
import SystemdUnits

/// SY018
enum UnknownSpecifier {
  static let rule = Rule(
    "SY018", "unknown-specifier", .error,
    finds: "A `%` followed by a letter that is not a specifier.",
    why: "systemd refuses a service whose command line contains one, and ignores other settings with one.",
    example: "[Service]\nExecStart=/bin/curl -w %Q",
    instead: "[Service]\nExecStart=/bin/curl -w %%Q")

  static let unitRule = UnitRule(
    rule, traits: [.restsOnKeptWords, .judgesValue],
    nearMisses: [
      "[Service]\nExecStart=/bin/echo %n 100%% %%Q\nCPUQuota=50%",
      "[Service]\nExecStart=/bin/echo 5% off\nMemoryMax=80%", "[Service]\nExecStart=/bin/cat %D/web/motd",
    ],
    .setting { item, report in
      guard let kind = item.setting.kind, item.setting.value.utf8.contains(UInt8(ascii: "%")),
        kind.expandsSpecifiers
      else { return }
      let value = item.maskedValue
      let bytes = Array(value.utf8)
      for offset in Specifiers.offsets(in: value)
      where !Specifiers.isKnown(bytes[offset + 1], version: item.context.settings.systemdVersion) {
        let letter = Character(Unicode.Scalar(bytes[offset + 1]))
        // `%D/web` is a directory in a later systemd, which the unit may be for.
        if !item.context.settings.isVersionGiven, Specifiers.isKnown(bytes[offset + 1], version: .max),
          bytes.dropFirst(offset + 2).first == UInt8(ascii: "/")
        {
          continue
        }
        // An install script may replace `%FIND_PORT`, and would leave the added % behind.
        let mayBePlaceholder =
          bytes[(offset + 1)...].prefix(3).count { (0x41...0x5a).contains($0) || $0 == 0x5f } == 3
        report.add(
          item.atValue(
            rule, "%\(letter) is not a specifier", offset..<offset + 2,
            help: "write %%\(letter) for the literal text",
            fix: item.replacing(offset..<offset + 1, by: "%%", mayBePlaceholder ? .unsafe : .safe)))
      }
    })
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
