internal import Diagnostics
internal import SystemdUnits
internal import UnitGraphs

/// GR059
enum EarlySession {
  private static let target: String = "graphical-session.target"

  static let rule: Rule = Rule(
    "GR059", "session-started-at-login", .warning,
    finds: "A user's unit that default.target starts, and that pulls in graphical-session.target.",
    why: """
      The target is then active before any desktop has started. GNOME takes that for a running session, and refuses \
      the login. Other units of the session start without a display.
      """,
    example: unit(with: "Wants=graphical-session.target", wantedBy: "default.target"),
    instead: unit(with: "PartOf=graphical-session.target", wantedBy: target),
    ignoreWhen: "The unit itself starts the desktop.")

  static let unitRule: UnitRule = UnitRule(
    rule,
    .settings(of: [.wants, .requires, .bindsTo, .upholds]) { item, report in
      // A compositor starts the session, and says so with Before=.
      guard item.names.contains(target), isStartedAtLogin(item.owner),
        !item.owner.words(.before).contains(where: { $0.word == target })
      else { return }
      report.add(
        item.atWord(
          target, rule, "this starts \(target) at every login, before there is a desktop",
          help: "replace it with PartOf=\(target), and WantedBy=default.target with WantedBy=\(target)"))
    })

  private static func isStartedAtLogin(_ item: UnitCase) -> Bool {
    item.words(.wantedBy).contains { $0.word == "default.target" }
      || item.dependants.contains {
        $0.kind.pullsIn && item.context.isUser && item.context.name(of: $0.from) == "default.target"
      }
  }

  private static func unit(with line: String, wantedBy parent: String) -> String {
    "[Unit]\n\(line)\nAfter=\(target)\n[Service]\nExecStart=/bin/panel\n[Install]\nWantedBy=\(parent)"
  }
}
