import Diagnostics
import SystemdUnits
import UnitGraphs

/// GR036
enum FailureHandlers {
  static let rule = Rule(
    "GR036", "failure-handler-loop", .warning,
    finds: """
      An OnFailure= handler that triggers itself, usually because a drop-in for all services also applies to \
      the handler.
      """,
    why: """
      If the handler fails, for example in a mail outage, it keeps starting new instances of itself with \
      ever longer names.
      """,
    example:
      "# alert@.service\n[Unit]\nOnFailure=alert@%n.service\n[Service]\nType=oneshot\nExecStart=/bin/mail %i",
    instead: "# alert@.service\n[Service]\nType=oneshot\nExecStart=/bin/mail %i")

  static let unitRule = UnitRule(
    rule,
    .unit { item, report in
      guard let first = item.unit.indices(of: .onFailure).first,
        let own = item.context.set.index(of: item.unit.name.description)
      else { return }
      var seen = Set<Int>()
      var open = handlers(of: item.unit, item.context)
      while let index = open.popLast(), seen.count < 100 {
        if index == own {
          report.add(
            item.finding(
              rule, "if the handler fails, it starts itself again", at: first,
              help: "remove OnFailure= from the handler"
                + (item.unit.fragment(of: first).path.contains("/")
                  ? ", with an empty drop-in of the same file name in \(item.unit.name).d" : "")))
          return
        }
        if seen.insert(index).inserted { open += handlers(of: item.context.set.units[index], item.context) }
      }
    })

  /// The units of the set that a unit's failure starts, templates for their instances.
  private static func handlers(of unit: LoadedUnit, _ context: LintContext) -> [Int] {
    let name = unit.name.instantiated("x") ?? unit.name
    return unit.indices(of: .onFailure).flatMap { unit.names(at: $0) }.compactMap { text in
      Specifiers.expandNames(text, for: name).flatMap { UnitName($0) }.flatMap {
        context.set.index(providing: $0)
      }
    }
  }
}
