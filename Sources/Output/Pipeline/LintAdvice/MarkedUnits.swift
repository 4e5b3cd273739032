internal import Diagnostics
internal import FleetModel
internal import SystemdUnits

/// A node's generated units, in which each directive has a place of its own for the linter to report.
///
/// The linter knows nothing of profiles, and many directives share a profile line or have none. The marks tell exactly
/// which directive a finding is about, so that it can be restated in the profile's terms.
struct MarkedUnits {
  private typealias Position = (file: Int, section: Int, directive: Int)

  /// The units to lint.
  private(set) var files: [UnitFile]
  private let originals: [UnitFile]
  private let node: Node
  /// The position of the directive with each mark.
  private var positions: [Position] = []

  /// No registry has so many sources.
  private static let source: SourceID = .init(index: .max)

  init(_ files: [UnitFile], of node: Node) {
    self.files = files
    self.node = node
    originals = files
    for (file, unit) in files.enumerated() {
      for (section, content) in unit.sections.enumerated() {
        for directive in content.directives.indices {
          let mark = Span(source: Self.source, start: positions.count, end: positions.count + 1)
          self.files[file].sections[section].directives[directive].origin = .profile(mark)
          positions.append((file, section, directive))
        }
      }
    }
  }

  /// Moves the findings about `files` to the lines of the profiles, and gives them help that names the profiles' keys.
  ///
  /// It drops those that a directive ignores, as the linter does for the comment in the written unit.
  func restate(_ report: Report) -> Report {
    report.diagnostics.filter { !isIgnored($0) }.reduce(into: Report()) { $0.add(restate($1)) }
  }

  private func isIgnored(_ finding: Diagnostic) -> Bool {
    guard let position = position(at: finding.span) else { return false }
    let section = originals[position.file].sections[position.section]
    return section.directives[position.directive].ignoredRule == finding.code
  }

  private func restate(_ finding: Diagnostic) -> Diagnostic {
    var restated = finding
    // A cycle is reported at its first line that somebody has written.
    let steps = finding.isPath ? finding.related.compactMap { setting(at: $0.span) } : []
    guard let setting = steps.first(where: \.isWritten) ?? setting(at: finding.span) else { return finding }
    restated.span = setting.span
    restated.related = finding.related.compactMap { label in
      let step = self.setting(at: label.span)
      guard let span = step?.isWritten == true ? step?.span : setting.span else { return nil }
      var label = label
      label.span = span
      label.hasOwnLine = label.hasOwnLine && step?.isWritten == true
      return label
    }
    restated.help = ProfileHelp(for: finding, at: setting, steps: steps).text
    return restated
  }

  private func position(at span: Span?) -> Position? {
    guard let span, span.source == Self.source, positions.indices.contains(Int(span.start)) else {
      return nil
    }
    return positions[Int(span.start)]
  }

  private func setting(at span: Span?) -> GeneratedSetting? {
    guard let position = position(at: span) else { return nil }
    let unit = originals[position.file]
    let section = unit.sections[position.section]
    return GeneratedSetting(section.directives[position.directive], in: section.name, of: unit, on: node)
  }
}
