internal import Diagnostics

/// Directories whose names say that a project does not ship or maintain their units. A name can mislead, so what a search
/// finds there is still reported, as notes.
enum SideDirectories {
  private static let kinds: [(reason: String, names: Set<Substring>)] = [
    (
      "retired files",
      ["archive", "archived", "attic", "deprecated", "disabled", "obsolete", "old", "retired", "unused"]
    ),
    ("tests", ["e2e", "molecule", "spec", "test", "tests"]),
    (
      "other projects' files",
      ["3rdparty", "ansible_collections", "third-party", "third_party", "thirdparty"]
    ),
  ]

  /// Why the units of a directory count for less; `path` starts below the directory that was searched.
  static func reason(_ path: Substring) -> String? {
    for part in path.split(separator: "/") {
      let name = part.lowercased().drop { $0 == "_" }
      if let kind = kinds.first(where: { $0.names.contains(name) }) {
        return "\(part) seems to contain \(kind.reason)"
      }
    }
    return nil
  }

  /// The findings of such a directory, as notes.
  static func judged(_ report: Report, reason: String) -> Report {
    var notes = Report()
    for var finding in report.diagnostics {
      if finding.severity > .note {
        finding.severity = .note
        let hint = "only a note because \(reason): name the directory to lint it in full"
        finding.help = [finding.help, hint].compactMap(\.self).joined(separator: "; ")
      }
      notes.add(finding)
    }
    return notes
  }
}
