import Diagnostics
import SystemdUnits

/// SY048
enum UnknownArchitecture {
  static let rule = Rule(
    "SY048", "unknown-architecture", .warning,
    finds: "A name in ConditionArchitecture= or AssertArchitecture= that systemd does not have.",
    why: "The condition has the same result on every machine, so the unit is always or never skipped.",
    example: "[Unit]\nConditionArchitecture=x86_64\n[Service]\nExecStart=/bin/true",
    instead: "[Unit]\nConditionArchitecture=x86-64\n[Service]\nExecStart=/bin/true")

  static let unitRule = UnitRule(
    rule, traits: [.judgesValue],
    .values(of: [.condition]) { item, report in
      let name = String(item.setting.value.drop { "|! ".contains($0) })
      guard item.setting.name.hasSuffix("Architecture"), !name.isEmpty, !name.contains("%"),
        !known.contains(name)
      else { return }
      let meant = elsewhere[name] ?? SpellingHints.nearest(to: name, among: known.sorted())
      let range = item.setting.value.utf8.count - name.utf8.count..<item.setting.value.utf8.count
      report.add(
        item.atValue(
          rule, "systemd does not know the architecture '\(name)'", range,
          help: meant.map { "did you mean \($0)?" }
            ?? "write one name of systemd.unit(5), such as x86-64 or arm64",
          fix: meant.flatMap { item.replacing(range, by: $0, .unsafe) }))
    })

  private static let known: Set<String> = UnknownNames.architectures.union([
    "arc-be", "arm-be", "arm64-be", "ppc-le",
  ])

  /// What uname and Debian call them.
  private static let elsewhere: [String: String] = [
    "x86_64": "x86-64", "amd64": "x86-64", "i386": "x86", "i686": "x86", "aarch64": "arm64", "armhf": "arm",
    "armv7l": "arm", "ppc64le": "ppc64-le", "ppc64el": "ppc64-le",
  ]
}
