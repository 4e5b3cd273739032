import Diagnostics
import SystemdUnits
import UnitGraphs

/// DR004, DR006, DR007, DR009, DR011
enum DropInSettings {
  static let reset = Rule(
    "DR004", "dependency-reset", .warning,
    finds: "An empty assignment to a dependency, such as After=, Requires= or RequiresMountsFor=.",
    why: "An empty value resets a list of commands or paths, but not dependencies: it removes nothing.",
    example:
      "# a.service\n[Unit]\nAfter=b.service\n[Service]\nExecStart=/bin/a\n# a.service.d/x.conf\n[Unit]\nAfter=",
    instead: "# a.service\n[Service]\nExecStart=/bin/a\n# a.service.d/x.conf\n[Unit]\nAfter=c.service")
  static let empty = Rule(
    "DR011", "empty-dependency", .note,
    finds: "An empty assignment to a dependency that the unit does not have.",
    why: "The line has no effect.",
    example: "[Unit]\nWants=\n[Service]\nExecStart=/bin/a\n",
    instead: "[Service]\nExecStart=/bin/a\n")

  static let masked = Rule(
    "DR006", "drop-in-for-masked-unit", .note,
    finds: "Drop-ins for a masked unit.",
    why: "A masked unit cannot start, so the drop-ins have no effect.",
    example: "# a.service\n# a.service.d/x.conf\n[Service]\nNice=5",
    instead: "# a.service\n[Service]\nExecStart=/bin/a\n# a.service.d/x.conf\n[Service]\nNice=5",
    ignoreWhen: "The unit is masked only temporarily.")

  static let contradiction = Rule(
    "DR007", "drop-ins-contradict", .note,
    finds: "Two drop-ins of a unit that set the same directive to different values.",
    why: "systemd applies the one whose file name sorts last.",
    example: "# a.service\n[Service]\nExecStart=/bin/a\n# a.service.d/cpu.conf\n[Service]\nNice=5\n"
      + "# a.service.d/base.conf\n[Service]\nNice=1",
    instead: "# a.service\n[Service]\nExecStart=/bin/a\n# a.service.d/base.conf\n[Service]\nNice=1",
    ignoreWhen: "One is a default that the other overrides.")

  static let schedule = Rule(
    "DR009", "drop-in-adds-schedule", .warning,
    finds: "A drop-in that sets OnCalendar= without resetting it first.",
    why: "systemd adds the time to those of the timer, so the job still runs on the original schedule too.",
    example: timer + "OnCalendar=monthly", instead: timer + "OnCalendar=\nOnCalendar=monthly",
    ignoreWhen: "The job should run on both schedules.")

  private static let timer = "# a.timer\n[Timer]\nOnCalendar=weekly\n# a.timer.d/x.conf\n[Timer]\n"

  /// Timers of distributions that have a schedule of their own.
  private static let calendarTimers: Set = [
    "apt-daily", "apt-daily-upgrade", "certbot", "dnf-automatic", "dnf-automatic-install", "e2scrub_all",
    "fstrim", "logrotate", "man-db", "plocate-updatedb", "podman-auto-update",
  ]

  static let rules = [
    UnitRule(
      schedule, traits: [.restsOnName],
      .units(having: [.onCalendar], checkSchedule)),
    UnitRule(
      reset, splits: [empty],
      .settings(of: SettingKey.dependencies + [.requiresMountsFor, .wantsMountsFor]) { item, report in
        guard let key = item.setting.key, item.setting.value.isEmpty else { return }
        // Where the unit's file is known, there is only something to remove if a line before sets it.
        let isFirst =
          item.unit.hasFile
          && !item.unit.settings[..<item.index].contains { $0.key == key && !$0.value.isEmpty }
        report.add(
          item.atName(
            isFirst ? empty : reset, "an empty \(key.rawValue)= does not remove dependencies",
            help: isFirst ? "remove the line" : "copy the unit to /etc/systemd/system and edit the copy",
            fix: item.owner.removal(of: item.index)))
      }),
    UnitRule(
      masked,
      .host { context, report in
        for unit in context.set.units where unit.isMasked {
          guard
            let fragment = unit.fragments.first(where: { $0.path == own($0, unit) && context.isAsked($0) })
          else {
            continue
          }
          report.add(
            Diagnostic(
              masked, "the drop-in has no effect: \(unit.name) is masked", at: fragment.span,
              help: "unmask the unit, or delete the drop-in", unit: unit.name.description))
        }
      }),
    UnitRule(
      contradiction, .unit(checkContradiction)),
  ]

  @Sendable private static func checkSchedule(_ owner: UnitCase, _ report: inout Report) {
    let unit = owner.unit
    let times = unit.indices(of: .onCalendar)
    guard let index = times.first(where: { !unit.fragment(of: $0).isUnitFile }),
      owner.context.isAsked(unit.fragment(of: index)),
      unit.hasFile ? times.first != index : calendarTimers.contains(unit.name.prefix),
      // Any empty trigger resets them all.
      !unit.settings.contains(where: { $0.name.hasPrefix("On") && $0.value.isEmpty })
    else { return }
    let item = SettingCase(owner: owner, index: index, setting: unit.settings[index])
    report.add(
      item.atName(
        schedule, "this adds a time to the timer's schedule instead of replacing it",
        help: "add an empty OnCalendar= line above it"))
  }

  /// The path of a fragment when it lies in the unit's own folder.
  private static func own(_ fragment: UnitFragment, _ unit: LoadedUnit) -> String? {
    fragment.path.hasPrefix(unit.name.description + ".d/") ? fragment.path : nil
  }

  @Sendable private static func checkContradiction(_ item: UnitCase, _ report: inout Report) {
    let unit = item.unit
    guard unit.fragments.count > 2 || (!unit.hasFile && unit.fragments.count > 1) else { return }
    var seen: [String: (value: String, path: String, setting: Int)] = [:]
    var index = 0
    for fragment in unit.fragments {
      let range = index..<(index + fragment.settings.count)
      index = range.upperBound
      guard own(fragment, unit) != nil else { continue }
      for number in range {
        let setting = unit.settings[number]
        guard let row = setting.directive, !DirectiveCatalogue.standard[row].isList, !setting.value.isEmpty
        else {
          continue
        }
        let key = setting.sectionName + "." + setting.name
        if let before = seen[key], before.path != fragment.path, before.value != setting.value,
          item.context.isAsked(fragment)
        {
          report.add(
            item.finding(
              contradiction, "\(setting.name)=\(setting.value) overrides \(before.value) from \(before.path)",
              at: number,
              related: item.label("overridden", at: before.setting), help: "remove one of the two lines"))
        }
        seen[key] = (setting.value, fragment.path, number)
      }
    }
  }
}
