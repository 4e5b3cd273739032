internal import Diagnostics
internal import Host
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// A file that starts like a unit or a drop-in, but whose name at installation is not known.
struct UnnamedUnit {
  let path: String
  private let bytes: [UInt8]

  /// Returns `nil` for a file that was left out for another reason, or that is for another program.
  init?(_ leftOut: LeftOut) {
    guard leftOut.reason == .unnamed,
      let bytes = try? HostFile.read(leftOut.path, limit: UnitReader.maximumBytes),
      FileContents.startsUnit(bytes),
      FileContents.sections(of: bytes).count == Self.sectionNames(in: bytes).count
    else { return nil }
    path = leftOut.path
    self.bytes = bytes
  }

  /// Returns a host that has only this file, under a name that fits its sections.
  func host(registering registry: inout SourceRegistry) -> HostUnits {
    let name = path.pieces(at: "/").last.map(String.init) ?? path
    let isBuilt = UnitSourceNames.hasTemplateSuffix(name)
    let unit = FileContents.unitName(for: bytes).replacing("stdin", with: "unnamed")
    let entry = UnitFolderEntry(
      path: UnreadFileAdvice.isIncomplete(bytes) || name.contains(".conf") ? unit + ".d/override.conf" : unit,
      content: .file(bytes), source: registry.register(path),
      isTemplate: isBuilt || TemplateText.isTemplate(bytes), isBuilt: isBuilt)
    var host = HostUnits(title: path, files: LintTarget([entry]), stock: .standard.amongOthers)
    host.hasUnknownName = true
    return host
  }

  /// Returns the findings about such a file as warnings at most, because it may never become a unit.
  static func lowered(_ report: Report) -> Report {
    report.diagnostics.reduce(into: Report()) { lowered, finding in
      var finding = finding
      finding.unit = nil
      finding.fix = finding.fix.map { Fix(.unsafe, $0.edits) }
      if finding.severity == .error {
        finding.severity = .warning
        finding.help = [finding.help, "this assumes that the file is installed as a unit or a drop-in"]
          .compactMap(\.self).joined(separator: "; ")
      }
      lowered.add(finding)
    }
  }

  /// Returns the names of all sections except extensions. A file with any that units lack is in another format.
  private static func sectionNames(in bytes: [UInt8]) -> Set<String> {
    let sections = UnitSource(bytes, source: SourceID(index: 0), isTemplate: true).sections
    return Set(sections.map(\.name).filter { !$0.hasPrefix("X-") })
  }
}
