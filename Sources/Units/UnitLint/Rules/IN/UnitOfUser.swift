import Diagnostics
import SystemdUnits
import UnitGraphs

/// IN018
enum UnitOfUser {
  static let rule = Rule(
    "IN018", "user-unit-with-system-target", .warning,
    finds:
      "A target of the system in WantedBy= of a unit that uses graphical-session.target, or runs a program in %h.",
    why: """
      The manager of a user does not have multi-user.target, so it never starts the unit. The system's manager \
      does not have the graphical session, and its %h is /root.
      """,
    example:
      "[Unit]\nAfter=graphical-session.target\n[Service]\nExecStart=/bin/a\n[Install]\nWantedBy=multi-user.target",
    instead:
      "[Unit]\nAfter=graphical-session.target\n[Service]\nExecStart=/bin/a\n[Install]\nWantedBy=graphical-session.target",
    ignoreWhen: "The system's manager runs the unit, and you mean root's home directory.")

  static let unitRule = UnitRule(
    rule,
    .units(having: [.wantedBy]) { item, report in
      let targets = item.words(.wantedBy)
      // IN006 reports the units of a user's directory.
      guard !item.context.isUser, !item.unit.has(.user), let first = targets.first,
        targets.allSatisfy({ UnitName($0.word).map(StockKnowledge.user.isOfSystemOnly) == true }),
        let sign = item.unit.signOfUser
      else { return }
      let own = sign.word == "%h" ? "default.target" : "graphical-session.target"
      report.add(
        item.finding(
          rule, "\(sign.word) is for a user's unit, but only the system's manager has \(first.word)",
          at: first.setting,
          related: item.label("\(sign.word) is used here", at: sign.setting),
          help: "in a user's unit write WantedBy=\(own); in the system's, "
            + (sign.word == "%h" ? "write the program's path" : "remove \(sign.word)")))
    })
}
