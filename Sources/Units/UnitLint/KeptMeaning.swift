import Diagnostics
import SystemdUnits
import UnitGraphs

/// Compares a unit before and after fixes, whatever their rules claim. Every comment stays, and systemd reads what it
/// accepted as before. Only a line that it rejected may begin to work, and only where that overrides no other line.
struct KeptMeaning {
  /// The places of values that systemd rejects.
  private let rejected: [SourceID: [Span]]

  /// - Parameter findings: Those of all rules, before the fixes.
  init(_ findings: [Diagnostic]) {
    let places: [Span] = findings.compactMap { finding in
      guard let (rule, entry) = UnitLintRules.byCode[finding.code], rule.severity == .error,
        finding.fix?.applicability == .safe || entry.traits.contains(.judgesValue)
      else { return nil }
      return finding.span
    }
    rejected = Dictionary(grouping: places, by: \.source)
  }

  func holds(from old: LoadedUnit, to new: LoadedUnit) -> Bool {
    let before: [UnitSource] = old.fragments.compactMap(\.source)
    let after: [UnitSource] = new.fragments.compactMap(\.source)
    if before.map(\.bytes) == after.map(\.bytes) { return true }
    guard before.map(Self.comments) == after.map(Self.comments) else { return false }
    // systemd skips the rest of a drop-in from a malformed header on, and still starts the unit.
    if before.dropFirst(old.hasFile ? 1 : 0).contains(where: \.isRefused) { return false }
    if old.hasFile, before.first?.isRefused == true {
      // Until the headers are mended, nobody knows the section of a line.
      return old.settings.elementsEqual(new.settings) { $0.name == $1.name && $0.value == $1.value }
    }
    let (was, now): ([String: [Line]], [String: [Line]]) = (Line.all(of: old), Line.all(of: new))
    return Set(was.keys).union(now.keys).allSatisfy { name in
      let (lines, fixed): ([Line], [Line]) = (was[name] ?? [], now[name] ?? [])
      if Self.isSame(lines, fixed) { return true }
      let isAlone: Bool = Self.rivals.allSatisfy { pair in
        !pair.contains(name) || pair.contains { was[$0] == nil }
      }
      return isAlone && lines.count == 1 && fixed.count == 1 && isMended(lines[0], as: fixed[0])
    }
  }

  /// Directives of which one overrides the other.
  private static let rivals: [[String]] = [
    ["timeoutsec", "timeoutstartsec"], ["timeoutsec", "timeoutstopsec"], ["memorylimit", "memorymax"],
    ["cpushares", "cpuweight"], ["blockioweight", "ioweight"], ["onfailureisolate", "onfailurejobmode"],
  ]

  private static func isSame(_ old: [Line], _ new: [Line]) -> Bool {
    let (was, now): ([Line.Value], [Line.Value]) = (old.flatMap(\.values), new.flatMap(\.values))
    return old.contains(where: \.isDependency) ? Set(was) == Set(now) : was == now
  }

  private func isMended(_ old: Line, as new: Line) -> Bool {
    guard !old.setting.decidesStart, old.block == new.block, !new.setting.value.isEmpty,
      !TemplateLines.hasStatement(old.setting.value), !DeprecatedDirectives.isOutdated(new.setting)
    else { return false }
    guard let row = old.setting.directive else { return old.setting.value == new.setting.value }
    guard hasError(in: old.setting.span) else { return false }
    guard DirectiveCatalogue.standard[row].isList, old.setting.kind != .timer else { return true }
    // Of a list, systemd drops only the wrong words. Even those of a comment may be right.
    let kept: Set<String> = Set(UnitWords.names(new.setting.value))
    let (words, problems) = UnitWords.split(old.setting.value, .names)
    return problems.isEmpty
      && words.allSatisfy { kept.contains($0.text) || hasError(in: old.fragment.span(old.setting, $0.range)) }
  }

  private func hasError(in place: Span?) -> Bool {
    guard let place else { return false }
    return rejected[place.source, default: []].contains { place.start <= $0.start && $0.end <= place.end }
  }

  /// How often a file has each text that looks like a comment, on a line of its own or at the end of one.
  private static func comments(in source: UnitSource) -> [ArraySlice<UInt8>: Int] {
    var counts: [ArraySlice<UInt8>: Int] = [:]
    for line in source.bytes.split(whereSeparator: { $0 == 0x0a || $0 == 0x0d }) {
      guard let start = line.firstIndex(where: { "#;".utf8.contains($0) }),
        let end = line.lastIndex(where: { $0 > 0x20 })
      else { continue }
      counts[line[start...end], default: 0] += 1
    }
    return counts
  }
}

/// A setting, and what systemd makes of it.
private struct Line {
  struct Value: Hashable {
    let block: Int
    let text: String
  }

  let setting: UnitSetting
  let fragment: UnitFragment

  /// By the directive that they are meant to set: its current name, in lower case.
  static func all(of unit: LoadedUnit) -> [String: [Line]] {
    let lines: [Line] = unit.fragments.flatMap { fragment in
      fragment.settings.map { Line(setting: $0, fragment: fragment) }
    }
    return Dictionary(grouping: lines) { line in
      let written: String = line.setting.name
      let name: String = DirectiveCatalogue.standard.directives(namedLike: written).first?.name ?? written
      return (DeprecatedDirectives.synonym(of: name) ?? name).lowercased()
    }
  }

  var isDependency: Bool { setting.kind == .units && setting.section == .unit }

  /// How many lines before it steer a template's build. In another block, it would be in other builds.
  var block: Int {
    let start: Int = Int(setting.span?.start ?? 0)
    return fragment.source?.controls.partitioningIndex { $0.lowerBound > start } ?? 0
  }

  var values: [Value] { accepted.map { Value(block: block, text: $0) } }

  /// All that systemd may accept of it, in one spelling.
  private var accepted: [String] {
    guard let kind = setting.kind else { return [] }
    let value: String = setting.value
    if value.isEmpty { return isDependency ? [] : [value] }
    switch kind {
    case .units:
      let names: [String] = isDependency ? UnitWords.plain(value) : UnitWords.names(value)
      return names.filter { $0.contains("%") || UnitName($0) != nil || !isDependency && $0.contains("/") }
    case .environ: return UnitWords.split(value, .command).words.map(\.text).filter { $0.contains("=") }
    case .paths:
      return UnitWords.split(value, .paths).words.map(\.text).filter { $0.contains("/") || $0.contains("%") }
    case .output: return [DeprecatedDirectives.outputs[value] ?? value]
    default:
      let timeouts: [SettingKey?] = [.timeoutSec, .timeoutStartSec, .timeoutStopSec]
      return [timeouts.contains(setting.key) && ValueReading.seconds(value) == 0 ? "infinity" : value]
    }
  }
}

extension UnitSetting {
  /// Whether the line says what starts, when, or as whom. A system that works while systemd ignores it may fail once it
  /// takes effect, through units and files that the linter has not read.
  var decidesStart: Bool {
    let beginnings: [String] = [
      "assert", "condition", "defaultdependencies", "dynamicuser", "environmentfile", "exec", "group",
      "requiresmountsfor", "root", "supplementarygroups", "user", "wantsmountsfor",
    ]
    let lowercased: String = name.lowercased()
    return beginnings.contains { lowercased.hasPrefix($0) }
      || DirectiveCatalogue.standard.directives(namedLike: name).contains { directive in
        [.units, .unit, .service, .sockets].contains(directive.kind) && !directive.sections.contains(.install)
      }
  }

  /// What a fix is that makes systemd accept the line.
  var mending: Fix.Applicability { decidesStart ? .unsafe : .safe }
}
