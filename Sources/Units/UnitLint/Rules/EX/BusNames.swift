import Diagnostics
import SystemdUnits
import UnitGraphs

/// EX013, EX060
enum BusNames {
  static let rules = [unitRule, sharedRule]

  static let rule = Rule(
    "EX013", "bus-name", .error,
    finds: "Type=dbus without BusName=.",
    why: "systemd refuses the unit.",
    example: "[Service]\nType=dbus\nExecStart=/bin/serverd",
    instead: "[Service]\nType=dbus\nBusName=org.example.App\nExecStart=/bin/serverd")

  static let shared = Rule(
    "EX060", "shared-bus-name", .warning,
    finds: "Two services with the same BusName=.",
    why: "Where both are installed, systemd refuses the second one.",
    example: pair("org.a"), instead: pair("org.b"), ignoreWhen: "Only one of the two is installed.")

  private static func pair(_ name: String) -> String {
    "# a.service\n[Service]\nBusName=org.a\nExecStart=/a\n# b.service\n[Service]\nBusName=\(name)\nExecStart=/b"
  }

  static let unitRule = UnitRule(
    rule, traits: [.misses(.busName)],
    .units(having: [.type]) { item, report in
      guard let index = item.unit.index(of: .type), item.unit.settings[index].value == "dbus",
        item.unit.name.type == .service, item.unit.value(.busName) == nil
      else { return }
      report.add(
        item.finding(
          rule, "Type=dbus needs BusName=", at: index, help: "set BusName=, or use Type=notify"))
    })

  static let sharedRule = UnitRule(
    shared,
    .host { context, report in
      var owners: [String: LoadedUnit] = [:]
      for unit in context.set.units
      where unit.name.type == .service && !unit.isMasked && !unit.name.isTemplate {
        guard let index = unit.index(of: .busName), !unit.isOfInitrd else { continue }
        let name = unit.settings[index].value
        guard let first = owners[name] else {
          owners[name] = unit
          continue
        }
        guard context.isAsked(unit.fragment(of: index)), !excludes(unit, first), !excludes(first, unit) else {
          continue
        }
        let place = first.index(of: .busName).flatMap { first.span(of: $0) }
        report.add(
          Diagnostic(
            shared, "\(first.name) already uses the bus name \(name)", at: unit.span(of: index),
            related: place.map { [Label("set here", at: $0)] } ?? [],
            help: "use different names, or install only one of the two services",
            unit: unit.name.description))
      }
    })

  private static func excludes(_ unit: LoadedUnit, _ other: LoadedUnit) -> Bool {
    unit.indices(of: .conflicts).contains { unit.names(at: $0).contains(other.name.description) }
  }
}
