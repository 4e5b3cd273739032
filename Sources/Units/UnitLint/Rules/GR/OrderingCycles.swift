import Diagnostics
import SystemdUnits
import UnitGraphs

/// GR001 to GR006
enum OrderingCycleRules {
  static let unbreakable = Rule(
    "GR001", "ordering-cycle-unbreakable", .error,
    finds: "An ordering cycle of units that are all required by the unit that starts them.",
    why: "systemd can skip none of them, so the whole start fails: \"Transaction order is cyclic\".",
    example: "# a.service\n[Unit]\nRequires=b.service\nAfter=b.service\n[Service]\nExecStart=/bin/true\n"
      + "# b.service\n[Unit]\nRequires=a.service\nAfter=a.service\n[Service]\nExecStart=/bin/true",
    instead: "# a.service\n[Unit]\nRequires=b.service\nAfter=b.service\n[Service]\nExecStart=/bin/true\n"
      + "# b.service\n[Service]\nExecStart=/bin/true")

  static let breakable = Rule(
    "GR002", "ordering-cycle", .error,
    finds: "An ordering cycle caused by Before= and After= lines.",
    why: """
      systemd breaks the cycle by skipping one of the units at random, so a different unit can be missing \
      after each boot.
      """,
    example: "# a.service\n[Unit]\nAfter=b.service\n[Service]\nExecStart=/bin/true\n" + wanted
      + "# b.service\n[Unit]\nAfter=a.service\n[Service]\nExecStart=/bin/true\n" + wanted,
    instead: "# a.service\n[Unit]\nAfter=b.service\n[Service]\nExecStart=/bin/true\n" + wanted
      + "# b.service\n[Service]\nExecStart=/bin/true\n" + wanted)

  static let standard = Rule(
    "GR003", "ordering-cycle-by-default", .error,
    finds: """
      An ordering cycle closed by default dependencies, usually because a unit has Before=sysinit.target, \
      basic.target, local-fs.target or sockets.target but not DefaultDependencies=no.
      """,
    why: """
      By default a service starts after sysinit.target and basic.target, so it cannot also start before \
      them. systemd skips one unit of the cycle at random. If it skips the target, most of the boot is \
      missing.
      """,
    example: "[Unit]\nBefore=sysinit.target\n[Service]\nType=oneshot\nExecStart=/bin/true\n"
      + "[Install]\nWantedBy=sysinit.target",
    instead: "[Unit]\nDefaultDependencies=no\nBefore=sysinit.target\nConflicts=shutdown.target\n"
      + "[Service]\nType=oneshot\nExecStart=/bin/true\n[Install]\nWantedBy=sysinit.target")

  static let implied = Rule(
    "GR004", "ordering-cycle-implied", .error,
    finds: """
      An ordering cycle closed by an implicit dependency. Sockets and timers start before their service, \
      targets after the units they want, and units with PrivateTmp=, StateDirectory= or Type=dbus after what \
      these need.
      """,
    why: "No line in the unit files shows this cycle. systemd skips one of its units at random.",
    example:
      "# a.socket\n[Unit]\nAfter=a.service\n[Socket]\nListenStream=80\n[Install]\nWantedBy=sockets.target\n"
      + "# a.service\n[Service]\nExecStart=/bin/true\n" + wanted,
    instead: "# a.socket\n[Socket]\nListenStream=80\n[Install]\nWantedBy=sockets.target\n"
      + "# a.service\n[Service]\nExecStart=/bin/true\n" + wanted)

  static let early = Rule(
    "GR005", "early-unit-after-network", .error,
    finds: """
      An ordering cycle between the early boot and the network: a unit that must finish before \
      sysinit.target waits for the network, and the unit that brings up the network waits for \
      sysinit.target.
      """,
    why: """
      systemd skips the firewall, the network or the early unit, possibly a different one at each boot. Such \
      cycles span packages that are correct on their own, such as cloud-init, ifupdown and firewalld.
      """,
    example:
      "# seed.service\n[Unit]\nDefaultDependencies=no\nConflicts=shutdown.target\nAfter=network.target\n"
      + "Before=sysinit.target shutdown.target\n[Service]\nType=oneshot\nExecStart=/bin/true\n[Install]\n"
      + "WantedBy=sysinit.target\n# net.service\n[Unit]\nBefore=network.target\nWants=network.target\n[Service]\n"
      + "Type=oneshot\nExecStart=/bin/true\n" + wanted,
    instead: "# seed.service\n[Unit]\nAfter=network.target\n[Service]\nType=oneshot\nExecStart=/bin/true\n"
      + wanted + "# net.service\n[Unit]\nBefore=network.target\nWants=network.target\n[Service]\n"
      + "Type=oneshot\nExecStart=/bin/true\n" + wanted)

  static let latent = Rule(
    "GR006", "ordering-cycle-latent", .note,
    finds: "An ordering cycle of units that nothing starts, or keeps active, together yet.",
    why: """
      The cycle takes effect as soon as someone enables or pulls in another unit, far away from the lines \
      that cause it.
      """,
    example: "# a.service\n[Unit]\nAfter=b.service\n[Service]\nExecStart=/bin/true\n" + wanted
      + "# b.service\n[Unit]\nAfter=a.service\n[Service]\nExecStart=/bin/true",
    instead: "# a.service\n[Unit]\nAfter=b.service\n[Service]\nExecStart=/bin/true\n" + wanted
      + "# b.service\n[Service]\nExecStart=/bin/true",
    ignoreWhen: "The units conflict and never start together.")

  private static let wanted = "[Install]\nWantedBy=multi-user.target\n"

  static let rules = [
    UnitRule(
      unbreakable, splits: [latent], check(unbreakable)),
    UnitRule(
      breakable, splits: [latent], check(breakable)),
    UnitRule(
      standard, splits: [latent], check(standard)),
    UnitRule(
      implied, splits: [latent], check(implied)),
    UnitRule(
      early, splits: [latent], check(early)),
    UnitRule(
      latent,
      .host { context, report in
        let startedByPackages = Set(context.cycles.withPackages.map { Set($0.found.cycle.units) })
        for cycle in context.cycles.latent
        where !CycleText(cycle, context).isExclusive && !startedByPackages.contains(Set(cycle.units)) {
          if let finding = finding(for: cycle, rule: latent, in: context) { report.add(finding) }
        }
      }),
  ]

  private static func check(_ rule: Rule) -> UnitRule.Check {
    .host { context, report in
      for cycle in context.cycles.started where Self.rule(for: cycle, context).code == rule.code {
        if let finding = finding(for: cycle, rule: rule, in: context) { report.add(finding) }
      }
      for (found, extended) in context.cycles.withPackages
      where Self.rule(for: found.cycle, extended).code == rule.code {
        if let finding = finding(for: found.cycle, rule: rule, in: extended) {
          report.add(found.warning(from: finding))
        }
      }
    }
  }

  /// Each ring is told of once: by what closes it.
  private static func rule(for cycle: OrderingCycle, _ context: LintContext) -> Rule {
    guard cycle.isBreakable else { return unbreakable }
    let text = CycleText(cycle, context)
    if text.isEarly, text.hasNetwork { return early }
    if text.isEarly, text.hasStandardEdge { return standard }
    if text.hasImpliedEdge { return implied }
    return text.hasStandardEdge ? standard : breakable
  }
}

extension OrderingCycleRules {
  /// Returns the finding for a cycle at a start, which is a note if nothing starts its units together.
  private static func finding(for cycle: OrderingCycle, rule: Rule, in context: LintContext) -> Diagnostic? {
    guard rule == latent || isStartedApart(cycle, in: context) else {
      return finding(for: cycle, rule: rule, effect: CycleText(cycle, context).effect, in: context)
    }
    guard !context.cycles.occursLater(cycle, in: context.graph) else { return nil }
    return finding(for: cycle, rule: latent, effect: "nothing starts all of them together yet", in: context)
  }

  /// A finding on a cycle: at the first line of a file asked about, every edge among the related.
  static func finding(for cycle: OrderingCycle, rule: Rule, effect: String, in context: LintContext)
    -> Diagnostic?
  {
    let graph = context.graph
    let spans = cycle.edges.map { graph.span(of: $0) }
    let isOurs = cycle.edges.contains { edge in graph.unit(of: edge).map { context.isAsked($0) } ?? false }
    guard isOurs else { return nil }
    let asked = spans.indices.filter { index in
      spans[index].map { context.asked?.contains($0.source) ?? true } ?? false
    }
    // The line of a table, or of the user's Nix files, is more likely to be the cause than one of systemd's own.
    let first =
      asked.first { spans[$0].flatMap { context.set.tables[$0.source] } != nil }
      ?? asked.first { context.settings.definitions?.mayBeOwn(cycle.edges[$0], in: graph) == true }
      ?? asked.first
    let text = CycleText(cycle, context)
    let owner =
      first.map { cycle.edges[$0] }.flatMap { graph.unit(of: $0) }
      ?? cycle.edges.lazy.compactMap { graph.unit(of: $0) }.first { context.isAsked($0) }
    // Edges that no line makes are told at the place of the finding, so that none is left out: where defaults close the
    // cycle, at the line that has the unit started by one of the others.
    let fallback =
      first.flatMap { spans[$0] } ?? owner.flatMap { Self.installation(of: $0, by: text.names) ?? $0.span }
    let related = zip(cycle.edges, spans).compactMap { edge, span in
      var label = (span ?? fallback).map { Label(graph.describe(edge), at: $0) }
      label?.hasOwnLine = span != nil
      return label
    }
    var finding = Diagnostic(
      rule,
      "ordering cycle: \(text.ring) (each starts before the next); \(effect)", at: fallback, related: related,
      help: text.help, unit: owner?.name.description ?? text.names[0])
    finding.isPath = related.count > 1
    finding.isOrderingCycle = true
    guard let definitions = context.settings.definitions else { return finding }
    return definitions.attributed(finding, to: cycle, in: graph)
  }

  /// Returns whether one start can have all units of a cycle.
  static func canOccur(_ cycle: OrderingCycle, in context: LintContext) -> Bool {
    !CycleText(cycle, context).isExclusive && !isStartedApart(cycle, in: context)
  }

  /// Returns whether the system that the units are for has all dependencies of a cycle.
  static func fitsHost(_ cycle: OrderingCycle, in context: LintContext) -> Bool {
    !leavesInitrd(cycle, context) && !needsLaterSystemd(CycleText(cycle, context), context)
  }

  private static func isStartedApart(_ cycle: OrderingCycle, in context: LintContext) -> Bool {
    CycleSurvey.spansLogin(cycle, in: context.graph, manager: context.stock.manager)
      || needsInstance(cycle, context) || needsRareInstance(cycle, context)
      || needsUndeclaredMount(cycle, context) || !fitsHost(cycle, in: context)
  }

  /// systemd-resolved starts before sysinit.target only since systemd 251.
  private static func needsLaterSystemd(_ cycle: CycleText, _ context: LintContext) -> Bool {
    let pairs = zip(cycle.names, cycle.names.dropFirst() + cycle.names.prefix(1))
    return context.settings.systemdVersion < 251
      && pairs.contains { Set([$0, $1]) == ["systemd-resolved.service", "sysinit.target"] }
      && context.set.index(of: "systemd-resolved.service").map({ context.set.units[$0].hasFile }) != true
  }

  /// Whether a cycle only closes if somebody enables an instance that is no more than mentioned.
  private static func needsInstance(_ cycle: OrderingCycle, _ context: LintContext) -> Bool {
    context.isOpen
      && cycle.units.contains { node in
        guard context.isInstanceToEnable(node), let unit = context.unit(at: Int32(node))?.unit else {
          return false
        }
        // A drop-in does not show the default instance of systemd's template for consoles.
        let defaultInstance = unit.value(.defaultInstance) ?? (unit.name.prefix == "getty" ? "tty1" : nil)
        return unit.name.isTemplate && defaultInstance != context.graph.nodes[node].name.instance
      }
  }

  /// Returns whether a cycle runs through one of systemd's templates, of which a usual host has no instance.
  private static func needsRareInstance(_ cycle: OrderingCycle, _ context: LintContext) -> Bool {
    cycle.units.contains { node in
      let name = context.graph.nodes[node].name
      return name.isTemplate && StockKnowledge.standard.has(name)
        && !["getty", "modprobe", "user", "user-runtime-dir"].contains(name.prefix)
    }
  }

  /// Returns whether a cycle runs through a mount or a swap that neither a file nor the host's fstab declares.
  private static func needsUndeclaredMount(_ cycle: OrderingCycle, _ context: LintContext) -> Bool {
    context.set.tables.values.contains { $0.kind == .fstab }
      && cycle.units.lazy.map { context.graph.nodes[$0] }.contains { node in
        node.state == .dynamic && !node.isPerpetual && [.automount, .mount, .swap].contains(node.name.type)
      }
  }

  /// Whether a cycle joins a unit of an initrd with a service or socket of the running system, which an initrd may lack.
  private static func leavesInitrd(_ cycle: OrderingCycle, _ context: LintContext) -> Bool {
    let nodes = cycle.edges.map { context.graph.nodes[Int($0.from)] }
    return context.isOpen && nodes.contains { $0.state == .stock && $0.name.type != .target }
      && cycle.edges.contains { context.graph.unit(of: $0)?.isOfInitrd == true }
  }

  private static func installation(of unit: LoadedUnit, by names: [String]) -> Span? {
    [SettingKey.wantedBy, .requiredBy].flatMap { unit.indices(of: $0) }.first { index in
      unit.names(at: index).contains(where: names.contains)
    }.flatMap { unit.span(of: $0) }
  }
}
