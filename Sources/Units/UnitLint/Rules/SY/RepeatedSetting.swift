import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY016
enum RepeatedSetting {
  static let rule = Rule(
    "SY016", "repeated-setting", .warning,
    finds: "A single-value directive that a file sets twice, to different values.",
    why: "systemd uses the last value, which is easy to miss.",
    example: "[Service]\nExecStart=/bin/true\nUser=a\nRestart=no\nUser=b",
    instead: "[Service]\nExecStart=/bin/true\nRestart=no\nUser=b")

  static let unitRule = UnitRule(
    rule,
    .unit { item, report in
      for fragment in item.unit.fragments where item.context.isAsked(fragment) {
        let repeated = fragment.repeatedRows
        guard !repeated.isEmpty else { continue }
        var last: [DirectiveCatalogue.Row: Int] = [:]
        for (index, setting) in fragment.settings.enumerated() {
          // A path unit watches all of its paths.
          guard let row = setting.directive, repeated.contains(row.index), setting.key?.isDependency != true,
            !(setting.section == .path && setting.kind == .path),
            !DirectiveCatalogue.standard[row].isList, DirectiveCatalogue.standard[row].isSingle
          else { continue }
          if let former = last.updateValue(index, forKey: row),
            !isSame(fragment.settings[former].value, setting.value, as: setting.kind),
            !fragment.settings[former].value.isEmpty, !setting.value.isEmpty,
            !isExplained(setting, after: fragment.settings[former], in: fragment)
          {
            report.add(finding(item, fragment, setting, fragment.settings[former]))
          }
        }
      }
    })

  private static func isSame(_ one: String, _ other: String, as kind: DirectiveKind?) -> Bool {
    func agree<Value: Equatable>(_ read: (String) -> Value?) -> Bool {
      read(one).map { $0 == read(other) } ?? (one == other)
    }
    switch kind {
    case .boolean: return agree(ValueReading.boolean)
    case .seconds: return agree { ValueReading.seconds($0) }
    case .mode: return agree { Int($0, radix: 8) }
    case .signal: return agree { $0.trimmingPrefix("SIG") }
    default: return one == other
    }
  }

  private static func finding(
    _ item: UnitCase, _ fragment: UnitFragment, _ setting: UnitSetting, _ former: UnitSetting
  ) -> Diagnostic {
    let related = fragment.nameSpan(former).map { [Label("set to '\(former.value)' here", at: $0)] } ?? []
    return Diagnostic(
      rule, "\(setting.name)= is set twice, to different values", at: fragment.nameSpan(setting),
      related: related,
      help: "remove one of the two lines",
      unit: item.unit.name.description)
  }

  /// Whether the later line is in a paragraph of its own that starts with a comment, such as on exceptions for one use.
  private static func isExplained(
    _ setting: UnitSetting, after former: UnitSetting, in fragment: UnitFragment
  ) -> Bool {
    guard let source = fragment.source, let later = setting.assignment, let earlier = former.assignment else {
      return false
    }
    let places =
      source.assignments[earlier].keyRange.lowerBound..<source.assignments[later].keyRange.lowerBound
    let between = source.elements.filter { places.contains($0.range.lowerBound) }
    guard let blank = between.lastIndex(where: { $0.kind == .blank }), blank + 1 < between.count else {
      return false
    }
    return between[blank + 1].kind == .comment
  }
}

extension Directive {
  /// Whether a second value replaces the first for certain. What the catalogue calls OTHER may add up.
  fileprivate var isSingle: Bool {
    switch kind {
    case .boolean, .seconds, .string, .servicetype, .servicerestart, .killmode, .mode, .signal, .unsigned,
      .integer,
      .slice, .access, .action, .path, .nice, .oomscoreadjust:
      true
    default: name == "User" || name == "Group"
    }
  }
}
