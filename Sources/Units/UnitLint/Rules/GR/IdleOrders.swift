import Diagnostics
import SystemdUnits
import UnitGraphs

/// GR050, GR051: a Before= that holds nothing back.
enum IdleOrders {
  static let rules = [passiveRule, simpleRule]

  static let passive = Rule(
    "GR050", "network-pre-not-pulled-in", .warning,
    finds: "Before=network-pre.target in a unit that does not pull the target in.",
    why: """
      The network only waits for network-pre.target if a unit pulls it in. Otherwise the interfaces may be up \
      before this unit has run, for example without their firewall.
      """,
    example: "[Unit]\nBefore=network-pre.target\n" + job("Type=oneshot"),
    instead: "[Unit]\nWants=network-pre.target\nBefore=network-pre.target\n" + job("Type=oneshot"),
    ignoreWhen: "Another unit always pulls the target in.")

  static let simple = Rule(
    "GR051", "setup-is-not-waited-for", .warning,
    finds:
      "A set-up job with Before= that is not Type=oneshot. RemainAfterExit=yes or its name shows it to be one.",
    why:
      "systemd counts the job as started once it is forked, so the later unit does not wait until it is done.",
    example: "# app-setup.service\n[Unit]\nBefore=app.service\n" + job("Type=simple"),
    instead: "# app-setup.service\n[Unit]\nBefore=app.service\n" + job("Type=oneshot"),
    ignoreWhen: "The program keeps running.")

  private static func job(_ type: String) -> String {
    "[Service]\n\(type)\nExecStart=/bin/setup\n[Install]\nWantedBy=multi-user.target"
  }

  static let passiveRule = UnitRule(
    passive, traits: [.missesDependency],
    .settings(of: [.before]) { item, report in
      let target = "network-pre.target"
      guard item.names.contains(target), item.unit.hasFile, !item.context.isUser,
        !item.context.stock.has(item.unit.name), let node = item.context.graph.node(named: target),
        !item.context.index.incoming[node].contains(where: {
          $0.kind.pullsIn && item.context.unit(at: $0.from) != nil
        })
      else { return }
      // What precedes the early boot or a network manager needs no target.
      let hasOtherOrder = item.owner.words(.before).contains { _, name in
        ["basic.", "local-fs", "sysinit.", "NetworkManager", "networking.", "systemd-networkd"].contains(
          where: name.hasPrefix)
      }
      guard !hasOtherOrder else { return }
      report.add(
        item.atWord(
          target, passive, "this unit is ordered before \(target) but does not pull it in",
          help: "add Wants=\(target)",
          fix: item.owner.insertion("Wants=\(target)", after: item.index)))
    })

  static let simpleRule = UnitRule(
    simple,
    .units(having: [.before]) { item, report in
      let unit = item.unit
      guard unit.name.type == .service, item.isKnown,
        ["simple", "exec"].contains(unit.value(.type) ?? "simple"),
        !item.restarts, !unit.has(.busName), unit.has(.execStart), !unit.has(.execStartPost), isSetup(unit),
        let (setting, later) = item.words(.before).first(where: { waits($0.word) })
      else { return }
      report.add(
        item.finding(
          simple, "\(later) does not wait until this job is done", at: setting, help: "set Type=oneshot"))
    })

  private static func waits(_ name: String) -> Bool {
    name.hasSuffix(".service") || name.hasSuffix(".mount") || name.hasSuffix("-pre.target")
      || ["basic.target", "sysinit.target", "local-fs.target", "network-online.target"].contains(name)
  }

  /// Without RemainAfterExit=, only its name tells a job that ends from a daemon.
  private static func isSetup(_ unit: LoadedUnit) -> Bool {
    if unit.flag(.remainAfterExit, false) { return true }
    if unit.has(.execStartPre) || unit.has(.execReload) { return false }
    let name = unit.name.prefix.lowercased()
    return ["first-boot", "firstboot", "firstrun", "hwinit", "prepare", "setup"].contains(
      where: name.contains)
  }
}
