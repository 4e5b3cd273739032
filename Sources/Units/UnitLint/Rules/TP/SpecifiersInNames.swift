import Diagnostics
import SystemdUnits
import UnitGraphs

/// TP006
enum SpecifiersInNames {
  static let rule = Rule(
    "TP006", "specifier-not-for-names", .warning,
    finds: "%I, or another specifier that may yield a path, in the name of a unit.",
    why: "systemd resolves only escaped specifiers such as %i in names, and ignores the setting.",
    example: "# a@.service\n[Unit]\nAfter=b@%I.service\n[Service]\nExecStart=/bin/a %i",
    instead: "# a@.service\n[Unit]\nAfter=b@%i.service\n[Service]\nExecStart=/bin/a %i")

  static let unitRule = UnitRule(
    rule, traits: [.restsOnName],
    .settings(of: SettingKey.dependencies + [.unit]) { item, report in
      guard item.setting.value.utf8.contains(UInt8(ascii: "%")), item.setting.section != .install else {
        return
      }
      let value = item.maskedValue
      let bytes = Array(value.utf8)
      // `%INSTANCE%` is for an install script.
      for offset in Specifiers.offsets(in: value)
      where "IJPf".utf8.contains(bytes[offset + 1])
        && ".@- ".utf8.contains(bytes.dropFirst(offset + 2).first ?? 0x20)
      {
        let letter = String(Unicode.Scalar(bytes[offset + 1]))
        let escaped = letter == "f" ? "%i" : "%" + letter.lowercased()
        report.add(
          item.atValue(
            rule, "systemd ignores a name with %\(letter) in \(item.setting.name)=", offset..<offset + 2,
            help: "write \(escaped)", fix: item.replacing(offset..<offset + 2, by: escaped, .unsafe)))
      }
    })
}
