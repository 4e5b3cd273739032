import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY050 finds settings that are valid alone, but that systemd refuses together.
enum IncompatibleSettings {
  static let rule: Rule = .init(
    "SY050", "incompatible-settings", .error,
    finds: """
      Settings that systemd refuses together, such as PrivatePIDs=yes with Type=forking, PrivateUsers=managed with \
      User=, or PAMName= with KillMode=process.
      """,
    why: "systemd refuses the unit.",
    example: "[Service]\nType=oneshot\nExitType=cgroup\nExecStart=/bin/true",
    instead: "[Service]\nType=exec\nExitType=cgroup\nExecStart=/bin/true")

  /// A directive with certain values.
  private struct Pattern: Sendable {
    let name: String
    let matches: @Sendable (String) -> Bool

    static func any(_ name: String) -> Pattern { Pattern(name: name) { _ in true } }

    static func enabled(_ name: String) -> Pattern {
      Pattern(name: name) { ValueReading.boolean($0) != false }
    }

    static func equal(_ name: String, to values: String...) -> Pattern {
      Pattern(name: name) { values.contains($0) }
    }
  }

  /// A setting that systemd refuses beside any of some others.
  private struct Conflict: Sendable {
    let setting: Pattern
    let others: [Pattern]
    /// The first version that is known to refuse the combination, if earlier ones accept it.
    var since: Int = 0
    let help: String
  }

  private static let conflicts: [Conflict] = [
    Conflict(
      setting: .enabled("PrivatePIDs"), others: [.equal("Type", to: "forking")],
      help: "run the program in the foreground with Type=exec, or remove PrivatePIDs="),
    Conflict(
      setting: .enabled("PrivatePIDs"), others: [.any("PAMName")], since: 262, help: "remove one of the two"),
    Conflict(
      setting: .equal("PrivateUsers", to: "managed"),
      others: [.any("User"), .any("Group"), .enabled("DynamicUser"), .any("PAMName")],
      help: "remove the other setting, or use PrivateUsers=self"),
    Conflict(
      setting: .any("UserNamespacePath"), others: [.enabled("PrivateUsers")],
      help: "remove one of the two"),
    Conflict(
      setting: .any("PAMName"), others: [.equal("KillMode", to: "process", "none")],
      help: "use KillMode=control-group, so that the PAM session is closed"),
    Conflict(
      setting: .equal("ExitType", to: "cgroup"), others: [.equal("Type", to: "oneshot")],
      help: "use Type=exec, or remove ExitType="),
    Conflict(
      setting: .equal("WorkingDirectory", to: "~", "-~"), others: [.enabled("DynamicUser")], since: 257,
      help: "name a directory, such as that of StateDirectory=; a dynamic user has no home"),
    Conflict(
      setting: .enabled("DeferTrigger"), others: [.enabled("Accept")], help: "remove one of the two"),
    Conflict(
      setting: .equal("MaxConnections", to: "0"), others: [.enabled("Accept")],
      help: "allow at least one connection"),
  ]

  /// For each directive of the catalogue, the conflicts that are reported at it.
  private static let conflictsByDirective: [[Conflict]] = {
    let byName = Dictionary(grouping: conflicts, by: \.setting.name)
    return DirectiveCatalogue.standard.directives.map { byName[$0.name] ?? [] }
  }()

  static let unitRule: UnitRule = .init(
    rule,
    .unit { item, report in
      let settings = item.unit.settings
      for index in settings.indices {
        guard let row = settings[index].directive else { continue }
        for conflict in conflictsByDirective[Int(row.index)] {
          if let finding = finding(for: conflict, at: index, in: item) { report.add(finding) }
        }
      }
      if item.unit.name.type != .service, let index = index(of: .enabled("PrivatePIDs"), in: item) {
        report.add(item.finding(rule, "only a service can have PrivatePIDs=", at: index, help: "remove it"))
      }
    })

  private static func finding(for conflict: Conflict, at position: Int, in item: UnitCase) -> Diagnostic? {
    guard conflict.since <= item.context.settings.systemdVersion,
      let other = conflict.others.lazy.compactMap({ index(of: $0, in: item) }).first,
      index(of: conflict.setting, in: item) == position
    else { return nil }
    let (first, second) = (item.unit.settings[position], item.unit.settings[other])
    return item.finding(
      rule, "\(first.name)=\(first.value) cannot be combined with \(second.name)=\(second.value)",
      at: position,
      related: item.label("set here", at: other), help: conflict.help)
  }

  /// Returns the index of a directive's last assignment, if systemd accepts its value and that matches a pattern.
  private static func index(of pattern: Pattern, in item: UnitCase) -> Int? {
    let settings = item.unit.settings
    let section = UnitSection(of: item.unit.name.type)
    guard let index = settings.lastIndex(where: { $0.name == pattern.name && $0.section == section }),
      let row = settings[index].directive, let syntax = DirectiveSyntax.of(row)
    else { return nil }
    // A project that names no version means one that knows its settings.
    let version = item.context.settings.isVersionGiven ? item.context.settings.systemdVersion : Int.max
    let value = settings[index].value
    let isKnown = DirectiveCatalogue.standard.since(row) <= version
    let isAccepted = isKnown && !value.isEmpty && syntax.accepts(value, in: version)
    return isAccepted && pattern.matches(value) ? index : nil
  }
}
