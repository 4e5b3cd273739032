import Diagnostics
import SystemdUnits
import UnitGraphs

/// TI001, TI003, TI018
enum Triggers {
  static let rules = [noUnitRule, noSpecificationRule, secondUnitRule]

  static let noUnit = Rule(
    "TI001", "nothing-to-trigger", .error, needs: .root,
    finds: "A timer, path, socket or automount whose unit does not exist.",
    why: "systemd refuses the unit, or the unit triggers nothing.",
    example: "# backup.timer\n[Timer]\nOnCalendar=daily\n[Install]\nWantedBy=timers.target",
    instead: "# backup.timer\n[Timer]\nOnCalendar=daily\n[Install]\nWantedBy=timers.target\n"
      + "# backup.service\n[Service]\nType=oneshot\nExecStart=/bin/true")
  static let misspelt = Rule(
    "TI018", "trigger-of-misspelt-unit", .error,
    finds: "A timer, path or socket whose unit is missing, although one with nearly that name exists.",
    why: "systemd refuses to start the timer, path or socket.",
    example:
      "# a.timer\n[Timer]\nOnCalendar=daily\nUnit=claenup.service\n[Install]\nWantedBy=timers.target\n# cleanup.service\n[Service]\nExecStart=/bin/a\n",
    instead:
      "# a.timer\n[Timer]\nOnCalendar=daily\nUnit=cleanup.service\n[Install]\nWantedBy=timers.target\n# cleanup.service\n[Service]\nExecStart=/bin/a\n",
    ignoreWhen: "Another package has a unit of that name.")

  static let noSpecification = Rule(
    "TI003", "trigger-without-event", .error,
    finds: "A timer without On…=, a path unit without a path, or a socket without Listen…=.",
    why: "systemd refuses the unit.",
    example:
      "# a.timer\n[Timer]\nPersistent=yes\n[Install]\nWantedBy=timers.target\n# a.service\n[Service]\nExecStart=/bin/true",
    instead: "# a.timer\n[Timer]\nPersistent=yes\nOnCalendar=daily\n[Install]\nWantedBy=timers.target\n"
      + "# a.service\n[Service]\nExecStart=/bin/true")

  static let noUnitRule = UnitRule(
    noUnit, splits: [misspelt],
    .unit { item, report in
      guard item.unit.hasFile, let node = item.node else { return }
      let graph = item.context.graph
      for edge in item.context.index.outgoing[node] where edge.kind == .triggers {
        let state = graph.nodes[Int(edge.to)].state
        let name = graph.nodes[Int(edge.to)].name
        if state == .dynamic, item.context.settings.files.isFstabKnown {
          // A generator other than that of fstab may still write the mount.
          var finding = item.finding(
            noUnit, "starts \(name), which has neither a file nor a line in /etc/fstab",
            help: "create \(name)")
          finding.severity = .warning
          report.add(finding)
        }
        guard state == .missing else { continue }
        var setting: Int?
        if case .implied(let index) = edge.origin, index >= 0 { setting = Int(index) }
        // A template that Accept= would need is TI002's.
        if item.unit.name.type == .socket, setting == nil,
          item.context.set.index(of: item.unit.name.prefix + "@.service") != nil
        {
          continue
        }
        let meant: UnitName? = item.context.stock.meant(by: name, in: item.context.set)
        report.add(
          item.finding(
            meant == nil ? noUnit : misspelt, "starts \(name), which does not exist", at: setting,
            help: meant.map { "did you mean \($0)?" } ?? "create \(name), or choose another unit"))
      }
    })

  static let noSpecificationRule = UnitRule(
    noSpecification, traits: [.restsOnFileName(.dropIn)],
    .unit { item, report in
      guard item.unit.hasFile, item.unit.fragments.first?.isKnown == true,
        let wanted = events(of: item.unit.name.type)
      else { return }
      let own = item.unit.settings.filter { setting in
        setting.section == UnitSection(of: item.unit.name.type)
          && wanted.contains { setting.name.hasPrefix($0) }
      }
      // An empty value resets all lists of events, and leaves the switches.
      let lists = own.filter { $0.kind != .boolean }
      guard lists.last?.value.isEmpty ?? true,
        !own.contains(where: { $0.kind == .boolean && !$0.value.isEmpty })
      else {
        return
      }
      report.add(
        item.finding(
          noSpecification, "the \(item.unit.name.type.rawValue) unit has no trigger",
          help: "add one of \(wanted.map { $0 + "…=" }.joined(separator: ", "))"))
    })

  static let secondUnit = Rule(
    "TI020", "second-unit-to-trigger", .error,
    finds: "A second Unit= in a timer or a path unit, also in a drop-in.",
    why: "systemd keeps the first, and ignores this one.",
    example: "# a.timer\n[Timer]\nOnCalendar=daily\nUnit=a.service\nUnit=b.service",
    instead: "# a.timer\n[Timer]\nOnCalendar=daily\nUnit=b.service")

  static let secondUnitRule = UnitRule(
    secondUnit,
    .units(having: [.unit]) { item, report in
      let named = item.unit.indices(of: .unit)
      for index in named.dropFirst() {
        report.add(
          item.finding(
            secondUnit, "\(item.unit.name) can start only one unit, and already has one", at: index,
            related: item.label("first named here", at: named[0]),
            help: "keep one Unit=; to start several units, name a target that wants them"))
      }
    })

  private static func events(of type: UnitType) -> [String]? {
    switch type {
    case .timer: ["On"]
    case .path: ["PathExists", "PathChanged", "PathModified", "DirectoryNotEmpty"]
    case .socket: ["Listen"]
    default: nil
    }
  }
}
