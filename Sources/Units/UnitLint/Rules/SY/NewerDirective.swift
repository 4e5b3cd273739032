import Diagnostics
import SystemdUnits

/// SY021, SY041
enum NewerDirective {
  static let rule = Rule(
    "SY021", "newer-directive", .error,
    finds: "A directive that needs a newer systemd than `systemd-version` names.",
    why: "Older versions ignore the setting.",
    example: "[Unit]\nWantsMountsFor=/srv\n[Service]\nExecStart=/bin/true",
    instead: "[Unit]\nRequiresMountsFor=/srv\n[Service]\nExecStart=/bin/true",
    ignoreWhen: "The setting is an improvement that older hosts can do without.")
  static let recent = Rule(
    "SY041", "recent-directive", .note,
    finds: """
      A directive that systemd 252 does not know, in a project that does not say which version it targets.
      """,
    why: "Older versions ignore the setting.",
    example: "[Unit]\nWantsMountsFor=/srv\n[Service]\nExecStart=/bin/a\n",
    instead: "[Unit]\nRequiresMountsFor=/srv\n[Service]\nExecStart=/bin/a\n",
    ignoreWhen: "All hosts have a later systemd. Say so with `systemd-version`.")

  static let unitRule = UnitRule(
    rule, splits: [recent], traits: [.restsOnName],
    .setting { item, report in
      guard let row = item.setting.directive, item.context.isNewer[Int(row.index)] else { return }
      let version = item.context.settings.systemdVersion
      let directive = DirectiveCatalogue.standard[row]
      report.add(
        item.atName(
          item.context.settings.isVersionGiven ? rule : recent,
          "\(directive.name)= needs systemd \(directive.since) or later, but the unit targets \(version)",
          help: "remove it, or raise --systemd-version"))
    })
}
