import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY030, SY031
enum RepeatedLines {
  static let rules = [lineRule, sectionRule]

  static let line = Rule(
    "SY030", "repeated-line", .note,
    finds: "An exact duplicate of a line in a list setting.",
    why: "systemd runs a duplicate command twice. Any other duplicate is a leftover that confuses readers.",
    example: "[Service]\nType=oneshot\nExecStart=/bin/true a\nExecStart=/bin/true a",
    instead: "[Service]\nType=oneshot\nExecStart=/bin/true a",
    ignoreWhen: "The command should run twice.")

  static let section = Rule(
    "SY031", "repeated-section", .note,
    finds: "A section that appears twice in a file.",
    why: "systemd merges the two, but readers may find only the first.",
    example: "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=a.target\n[Service]\nUser=app",
    instead: "[Service]\nExecStart=/bin/true\nUser=app\n[Install]\nWantedBy=a.target")

  static let lineRule = UnitRule(
    line,
    .file { item, report in
      let repeated = rowsSetTwice(item.fragment)
      guard !repeated.isEmpty else { return }
      var seen: [Line: Int] = [:]
      var resets: [DirectiveCatalogue.Row: Int] = [:]
      var elements: [Int: Range<Int>]?
      for (index, setting) in item.fragment.settings.enumerated() {
        guard let row = setting.directive, repeated.contains(row.index) else { continue }
        if setting.value.isEmpty { resets[row, default: 0] += 1 }
        let key = Line(row: row, value: setting.value, resets: resets[row] ?? 0)
        guard let former = seen.updateValue(index, forKey: key), !setting.value.isEmpty else { continue }
        var fix: Fix?
        if setting.key?.isDependency == true, let assignment = setting.assignment {
          let known = elements ?? item.source.elementsByAssignment
          elements = known
          fix = known[assignment].map { Fix(.safe, [.init(item.source.span($0), "")]) }
        }
        let first = item.fragment.nameSpan(item.fragment.settings[former])
        report.add(
          Diagnostic(
            line, "duplicate line \(setting.name)=\(setting.value)",
            at: item.fragment.nameSpan(setting),
            related: first.map { [Label("first set here", at: $0)] } ?? [],
            help: "remove one of the two lines", fix: fix, unit: item.unit.name.description))
      }
    })

  static let sectionRule = UnitRule(
    section,
    .file { item, report in
      var seen: [String: Range<Int>] = [:]
      for section in item.source.sections {
        guard let former = seen[section.name] else {
          seen[section.name] = section.text
          continue
        }
        report.add(
          Diagnostic(
            Self.section, "duplicate section [\(section.name)]", at: item.source.span(section.text),
            related: [Label("first section here", at: item.source.span(former))],
            help: "move all of its lines into the first one", unit: item.unit.name.description))
      }
    })

  /// The lists that a file sets more than once: in most files none, or one or two.
  private static func rowsSetTwice(_ fragment: UnitFragment) -> Set<UInt16> {
    fragment.repeatedRows.filter { DirectiveCatalogue.standard.directives[Int($0)].isList }
  }

  private struct Line: Hashable {
    let row: DirectiveCatalogue.Row
    let value: String
    /// How often the list was emptied before.
    let resets: Int
  }
}

extension UnitFragment {
  /// The indices of the directives that the file sets more than once.
  var repeatedRows: Set<UInt16> {
    var isSeen = [Bool](repeating: false, count: DirectiveCatalogue.standard.directives.count)
    var found = Set<UInt16>()
    for index in settings.indices {
      guard let row = settings[index].directive?.index else { continue }
      if isSeen[Int(row)] { found.insert(row) }
      isSeen[Int(row)] = true
    }
    return found
  }
}

extension UnitSource {
  /// The bytes of each assignment's element.
  fileprivate var elementsByAssignment: [Int: Range<Int>] {
    var found: [Int: Range<Int>] = [:]
    for element in elements {
      if case .assignment(let index) = element.kind { found[index] = element.range }
    }
    return found
  }
}
