import Diagnostics
import SystemdUnits
import UnitGraphs

/// GR024, GR025, GR057, GR060
enum NetworkOnline {
  static let rules = [notPulledInRule, notOrderedRule]

  static let notPulledIn = Rule(
    "GR024", "network-online-not-pulled-in", .warning,
    finds: "After=network-online.target in a unit that does not pull the target in.",
    why:
      "If no other unit pulls the target in, it does not start, and this unit does not wait for the network.",
    example: "[Unit]\nAfter=network-online.target\n[Service]\nExecStart=/bin/true",
    instead:
      "[Unit]\nWants=network-online.target\nAfter=network-online.target\n[Service]\nExecStart=/bin/true")

  static let leftToOthers = Rule(
    "GR057", "network-online-left-to-others", .note,
    finds: "After=network-online.target in a unit that relies on another one to pull the target in.",
    why: "If the other unit is disabled or changed, this one no longer waits for the network.",
    example: enabled + notPulledIn.example, instead: enabled + notPulledIn.instead)

  static let leftToRestarts: Rule = Rule(
    "GR060", "network-online-left-to-restarts", .note,
    finds: "After=network-online.target without Wants= in a service that restarts soon after a failure.",
    why: """
      The service may start before the network. Most daemons only listen, and the others restart until the network \
      is there or they reach their limit of starts.
      """,
    example: "[Unit]\nAfter=network-online.target\n" + restarting,
    instead: "[Unit]\nWants=network-online.target\nAfter=network-online.target\n" + restarting)

  private static let restarting: String = "[Service]\nExecStart=/bin/true\nRestart=always\nRestartSec=5"

  private static let enabled: String =
    "# b.service\n\(notPulledIn.instead)\n[Install]\nWantedBy=multi-user.target\n# a.service\n"

  static let notOrdered = Rule(
    "GR025", "network-online-not-ordered", .warning,
    finds: "A unit that pulls in network-online.target but is not ordered after it.",
    why: "The unit starts without waiting for the network.",
    example: "[Unit]\nWants=network-online.target\n[Service]\nExecStart=/bin/true",
    instead:
      "[Unit]\nWants=network-online.target\nAfter=network-online.target\n[Service]\nExecStart=/bin/true")

  static let notPulledInRule = UnitRule(
    notPulledIn, splits: [leftToOthers, leftToRestarts], traits: [.missesUnlikelyDependency],
    .unit { item, report in
      guard !item.context.isUser,
        let after = item.unit.indices(of: .after).first(where: { item.names($0, target) }),
        let own = item.node, let online = item.context.graph.node(named: target),
        !item.context.index.pullsIn(own, online), !item.onlyTriggers, !item.lists(target, in: .wantedBy),
        item.unit.hasFile || !SystemPackage.isKnown(item.unit.name, toPullIn: target)
      else { return }
      let isLeft: Bool =
        !item.unit.isGenerated && (item.context.bootPullsIn(online) || item.mayPullIn(target))
      let rule =
        isLeft ? leftToOthers : item.retriesSoon && !item.unit.isGenerated ? leftToRestarts : notPulledIn
      report.add(
        item.finding(
          rule, "this unit is ordered after \(target) but does not pull it in",
          at: after,
          help: "add Wants=\(target)",
          fix: item.insertion("Wants=\(target)", after: after)))
    })

  static let notOrderedRule = UnitRule(
    notOrdered, traits: [.missesDependency],
    .unit { item, report in
      if item.context.isUser || item.onlyTriggers { return }
      for key in [SettingKey.wants, .requires, .bindsTo] {
        guard let index = item.unit.indices(of: key).first(where: { item.names($0, target) }),
          let own = item.node,
          let online = item.context.graph.node(named: target), own != online,
          !item.context.index.isOrdered(online, before: own),
          // Another package's service may wait for the network, as docker.service does.
          !item.isAfterUnknownRequirement,
          // Whoever brings the network up pulls the target in, and starts before it.
          !item.unit.indices(of: .before).contains(where: { item.names($0, target) })
        else { continue }
        report.add(
          item.finding(
            notOrdered, "this unit pulls in \(target) but is not ordered after it", at: index,
            help: "add After=\(target)",
            fix: item.insertion("After=\(target)", after: index)))
        return
      }
    })

  private static let target = "network-online.target"
}

extension LintContext {
  /// Whether an enabled unit of the set pulls another in.
  fileprivate func bootPullsIn(_ node: Int) -> Bool {
    index.incoming[node].contains { edge in
      edge.kind.pullsIn && index.isStartedAtBoot(Int(edge.from)) && graph.nodes[Int(edge.from)].unit != nil
    }
  }
}

extension UnitCase {
  /// Whether the unit pulls another in by way of others, or requires a service that was not read. It follows names,
  /// because the graph lacks what a template asks of instances.
  fileprivate func mayPullIn(_ wanted: String) -> Bool {
    var open: [LoadedUnit] = [unit]
    var seen: Set<Int> = []
    while let next = open.popLast(), seen.count < LintChecks.maximum {
      let instance: UnitName = next.name.instantiated("any") ?? next.name
      for key in [SettingKey.wants, .requires, .bindsTo, .upholds] {
        for word in next.indices(of: key).flatMap(next.names(at:)) {
          if word == wanted { return true }
          guard let name = UnitName(Specifiers.expandNames(word, for: instance) ?? word) else { continue }
          if let index = context.set.index(providing: name) {
            if seen.insert(index).inserted { open.append(context.set.units[index]) }
          } else if key != .wants, name.type == .service, context.isOpen, !context.stock.has(name) {
            return true
          }
        }
      }
    }
    return false
  }

  /// Whether a dependency of the unit names another.
  fileprivate func names(_ setting: Int, _ other: String) -> Bool {
    unit.names(at: setting).contains(other)
  }

  /// Whether a service tries again within half a minute.
  fileprivate var retriesSoon: Bool {
    ["always", "on-failure"].contains(unit.value(.restart) ?? "no") && seconds(.restartSec, 0.1) <= 30
  }

  /// Whether the unit needs no network itself, since it only starts another.
  fileprivate var onlyTriggers: Bool { [.timer, .path].contains(unit.name.type) }

  /// Whether the unit starts after a service that it requires and whose own order is not known.
  fileprivate var isAfterUnknownRequirement: Bool {
    let later = Set(dependencies.filter { $0.kind == .after }.map(\.to))
    return dependencies.contains { edge in
      edge.kind.isMandatory && later.contains(edge.to) && context.graph.nodes[Int(edge.to)].state == .assumed
    }
  }
}
