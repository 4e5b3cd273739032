import Diagnostics
import SystemdUnits

/// SY089
enum RemovedDirective {
  static let rule = Rule(
    "SY089", "removed-directive", .error,
    finds: "A directive that the targeted systemd version no longer supports.",
    why: "systemd ignores the setting, so any limit it set no longer applies.",
    example: "[Service]\nManagedOOMMemoryPressureLimitPercent=60%\nExecStart=/bin/true",
    instead: "[Service]\nManagedOOMMemoryPressureLimit=60%\nExecStart=/bin/true",
    ignoreWhen: "The unit also supports hosts with an older systemd, and contains the replacement too.")

  static let unitRule = UnitRule(
    rule, traits: [.restsOnName],
    .setting { item, report in
      let version = item.context.settings.systemdVersion
      if version >= 258, item.setting.kind == .exec,
        item.commands.contains(where: { $0.prefixes.contains("!!") })
      {
        report.add(
          item.atValue(
            rule, "the prefix !! was removed in systemd 258, and the unit targets \(version)",
            help: "remove it: only kernels without ambient capabilities needed it"))
      }
      guard let row = item.setting.directive, item.context.isGone[Int(row.index)],
        let gone = item.directive?.removal, gone <= version
      else { return }
      report.add(
        item.atName(
          rule, "\(item.setting.name)= was removed in systemd \(gone), and the unit targets \(version)",
          help: "see the manual page for its replacement, or remove the line"))
    })
}

extension Directive {
  /// The first version that is known to lack the directive. Of those between two that were asked, nobody can tell.
  var removal: Int? { until.flatMap { last in DirectiveCatalogue.versionsAsked.first { $0 > last } } }
}
