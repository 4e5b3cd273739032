internal import Diagnostics
internal import SystemdUnits
internal import UnitGraphs

/// GR058
enum LaterCycles {
  static let rule: Rule = .init(
    "GR058", "ordering-cycle-after-boot", .warning,
    finds: """
      An ordering cycle that no boot runs into, but a shutdown, a sleep, a login or another event on a running host \
      does.
      """,
    why: """
      At shutdown, systemd stops all active units in one transaction, however they were started. It breaks a cycle \
      by not stopping one of them, which is then killed at the very end. Before sleep or at a login, it skips a start.
      """,
    example: worker("") + others,
    instead: worker("DefaultDependencies=no\nConflicts=shutdown.target\nBefore=shutdown.target\n") + others,
    ignoreWhen: "What the message assumes never happens.")

  private static let others: String = """
    # worker.service
    [Service]
    ExecStart=/bin/true
    # db.service
    [Service]
    ExecStart=/bin/true
    [Install]
    WantedBy=multi-user.target
    """

  private static func worker(_ lines: String) -> String {
    "# worker.socket\n[Unit]\n\(lines)After=db.service\n[Socket]\nListenStream=/run/worker.sock\n"
  }

  static let unitRule: UnitRule = .init(
    rule,
    .host { context, report in
      for later in context.cycles.later {
        let text = LaterCycleText(cycle: later.cycle, context: later.context)
        guard
          var finding = OrderingCycleRules.finding(
            for: later.cycle, rule: rule, effect: text.effect, in: later.context)
        else { continue }
        finding.message += "; this assumes " + text.assumption
        if let packages = later.packages { finding.message += ", and " + packages.assumption }
        report.add(finding)
      }
    })
}

/// Says when a cycle occurs on a running host, and what must happen for that.
private struct LaterCycleText {
  let cycle: OrderingCycle
  let context: LintContext

  var effect: String {
    let text = CycleText(cycle, context)
    guard case .stop = cycle.occasion else {
      return "\(moment), \(cycle.isBreakable ? text.skippedStart : text.effect)"
    }
    return "\(moment), systemd skips the stop of one of them"
  }

  var assumption: String {
    guard case .stop(let starts) = cycle.occasion else { return "that " + describeEvent(cycle.anchor) }
    return "that " + starts.map(describe).joined(separator: " and ")
  }

  private var moment: String {
    let anchor = name(of: cycle.anchor)
    if cycle.occasion != .event || LaterCycleSearch.shutdownTargets.contains(anchor) {
      return context.isUser ? "when the user's manager exits" : "at shutdown"
    }
    if LaterCycleSearch.sleepTargets.contains(anchor) { return "before sleep" }
    if LaterCycleSearch.sessionTargets.contains(anchor) { return "when a graphical session starts" }
    return anchor == "user@.service" ? "at a login" : "after the boot"
  }

  private func describe(_ start: LaterStart) -> String {
    switch start.cause {
    case .event: describeEvent(start.unit)
    case .trigger(let trigger): "\(name(of: trigger)) has started \(name(of: start.unit))"
    case .bus: "a call on the bus has started \(name(of: start.unit))"
    case .request: "a person or a program has started \(name(of: start.unit))"
    }
  }

  private func describeEvent(_ unit: Int) -> String {
    let name = name(of: unit)
    if LaterCycleSearch.shutdownTargets.contains(name) { return "its units are enabled" }
    if LaterCycleSearch.sleepTargets.contains(name) { return "the host sleeps" }
    if LaterCycleSearch.sessionTargets.contains(name) { return "a desktop starts \(name)" }
    return name == "user@.service" ? "a user has logged in" : "something starts \(name)"
  }

  /// Returns the name of a unit. The instances of `user@.service` stand for any user.
  private func name(of unit: Int) -> String {
    let name = context.graph.nodes[unit].name
    return name.template?.description == "user@.service" ? "user@.service" : name.description
  }
}
