import Diagnostics
import SystemdUnits

/// SY036
enum ConditionPaths {
  static let rule = Rule(
    "SY036", "several-paths-in-condition", .warning,
    finds: "Several paths, or a command with arguments, in a condition that tests one path.",
    why:
      "systemd tests one path with spaces in its name. It does not exist, so the unit is always or never skipped.",
    example: "[Unit]\nConditionPathExists=/etc/a.conf /etc/b.conf\n[Service]\nExecStart=/bin/true",
    instead:
      "[Unit]\nConditionPathExists=/etc/a.conf\nConditionPathExists=/etc/b.conf\n[Service]\nExecStart=/bin/true"
  )

  static let unitRule = UnitRule(
    rule,
    .values(of: [.condition]) { item, report in
      let path = item.setting.value.drop { "|! ".contains($0) }
      guard path.hasPrefix("/"), [" /", " !/", " |/", " --"].contains(where: path.contains),
        !path.contains(" #"),
        ["Path", "File", "Directory"].contains(where: item.setting.name.contains)
      else { return }
      report.add(
        item.atValue(
          rule, "\(item.setting.name)= takes a single path", help: "use a separate line for each path"))
    })
}
