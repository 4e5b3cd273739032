import Diagnostics
import SystemdUnits
import UnitGraphs

/// GR020 and GR021, GR055
enum RequirementOrder {
  static let rules = [requiresRule, bindsToRule]

  static let requires = Rule(
    "GR020", "requires-without-order", .warning,
    finds: "Requires= without Before= or After=.",
    why: "Both start at the same time. If the required unit then fails to start, this one may keep running.",
    example: "[Unit]\nRequires=database.service\n[Service]\nExecStart=/bin/true\n"
      + "# database.service\n[Service]\nExecStart=/bin/true",
    instead: "[Unit]\nRequires=database.service\nAfter=database.service\n[Service]\nExecStart=/bin/true\n"
      + "# database.service\n[Service]\nExecStart=/bin/true",
    ignoreWhen: "The two only need to run together, and both tolerate that the other is missing at first.")

  static let bindsTo = Rule(
    "GR021", "binds-without-order", .warning,
    finds: "Requisite= without Before= or After=.",
    why: "systemd checks the other unit while it may still be starting, so the result depends on timing.",
    example:
      "[Unit]\nRequisite=database.service\n[Service]\nExecStart=/bin/a\n# database.service\n[Service]\nExecStart=/bin/a\n",
    instead:
      "[Unit]\nRequisite=database.service\nAfter=database.service\n[Service]\nExecStart=/bin/a\n# database.service\n[Service]\nExecStart=/bin/a\n"
  )
  static let bound = Rule(
    "GR055", "bound-without-order", .note,
    finds: "BindsTo= without Before= or After=.",
    why: "This unit may start before the other one, and notice its end too late.",
    example:
      "[Unit]\nBindsTo=database.service\n[Service]\nExecStart=/bin/a\n# database.service\n[Service]\nExecStart=/bin/a\n",
    instead:
      "[Unit]\nBindsTo=database.service\nAfter=database.service\n[Service]\nExecStart=/bin/a\n# database.service\n[Service]\nExecStart=/bin/a\n"
  )

  static let requiresRule = UnitRule(
    requires, traits: [.missesDependency],
    .unit { item, report in check(item, .requires, requires, &report) })

  static let bindsToRule = UnitRule(
    bindsTo, splits: [bound], traits: [.missesDependency],
    .unit { item, report in
      check(item, .bindsTo, bound, &report)
      check(item, .requisite, bindsTo, &report)
    })

  private static func check(
    _ item: UnitCase, _ key: SettingKey, _ rule: Rule, _ report: inout Report
  ) {
    guard let own = item.node else { return }
    let graph = item.context.graph
    for index in item.unit.indices(of: key) {
      for name in item.unit.names(at: index) {
        // Whoever starts before a unit that it needs is its helper, and ends with it.
        guard let other = item.node(named: name), other != own, graph.nodes[other].canStart,
          !isOrderedByInstance(name, in: item),
          !item.context.index.isOrdered(other, before: own),
          !item.context.index.isOrdered(own, before: other),
          !TargetProviders.order(other, before: own, in: graph, item.context.index),
          // Of two that require each other one line orders both.
          !(item.dependants.contains { $0.kind.isMandatory && Int($0.from) == other }
            && graph.nodes[other].name < item.unit.name),
          // A target that the unit is part of only groups it with others.
          key != .requires || graph.nodes[other].name.type != .target
            || !item.dependencies.contains(where: { $0.kind == .partOf && Int($0.to) == other }),
          // GR025 says that, with the same fix.
          key != .requires || name != "network-online.target" || item.context.isUser,
          key != .requires || !isIdle(own, beside: other, item.context)
        else { continue }
        // A unit in another directory may have the Before=, and local file systems are mounted before ordinary services.
        let mayBeOrdered =
          item.context.isOpen && item.context.set.index(providing: graph.nodes[other].name) == nil
          && (item.context.stock.isInProject(name) || graph.nodes[other].name.type == .mount)
        let offersNothing = key == .requires && [.timer, .path].contains(graph.nodes[other].name.type)
        // A target follows what it requires, if that has default dependencies.
        let followsAnyway =
          key == .requires && item.unit.name.type == .target && graph.nodes[other].state == .assumed
          && item.unit.flag(.defaultDependencies, true)
        // Started along with the other unit, a timer or a target has nothing that could come too early.
        let runsNothing =
          [.timer, .path, .target].contains(item.unit.name.type)
          && item.lists(name, in: .wantedBy)
        guard !mayBeOrdered, !offersNothing, !followsAnyway, !runsNothing else { continue }
        report.add(
          item.finding(
            rule, "\(key.rawValue)=\(name) does not define an order", at: index, help: "add After=\(name)",
            fix: item.insertion("After=\(name)", after: index)))
      }
    }
  }

  /// Returns whether a template is ordered with the instance of another by `%i`, which the graph lacks.
  private static func isOrderedByInstance(_ name: String, in item: UnitCase) -> Bool {
    guard item.unit.name.isTemplate else { return false }
    let instance = name.replacing("@.", with: "@%i.")
    return instance != name && (item.lists(instance, in: .after) || item.lists(instance, in: .before))
  }

  /// Whether a unit is a target, which runs nothing, and all that start after it start after the other one as well.
  private static func isIdle(_ unit: Int, beside other: Int, _ context: LintContext) -> Bool {
    let (graph, index) = (context.graph, context.index)
    guard graph.nodes[unit].name.type == .target else { return false }
    func isAfterBoth(_ later: Int32) -> Bool {
      context.name(of: later).isShutdownTarget || index.isOrdered(other, before: Int(later))
    }
    return index.incoming[unit].allSatisfy { $0.kind != .after || isAfterBoth($0.from) }
      && index.outgoing[unit].allSatisfy { $0.kind != .before || isAfterBoth($0.to) }
  }
}
