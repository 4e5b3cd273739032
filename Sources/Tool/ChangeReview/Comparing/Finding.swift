internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Pipeline

/// An error or a warning, with the repository's paths.
struct Finding {
  private(set) var diagnostic: Diagnostic
  let place: Place?
  private let column: Int?
  /// That of baselines, but for the names of unit and node, which may change.
  private let fingerprint: Substring
  private(set) var nodes: [String] = []

  /// The errors and warnings of a report. What several nodes share is one finding. Reads files of the copy.
  static func all(
    in report: Report, registry: SourceRegistry, known: [SourceID: [UInt8]] = [:], of tree: Snapshot,
    fleet: String = ""
  ) -> [Finding] {
    let sources = SourceMap(registry: registry, known: known, read: SourceFile.bytes)
    let places = PlaceNames(sources)
    var fingerprints = Fingerprints(sources)
    var findings: [Finding] = []
    var positions: [Diagnostic: Int] = [:]
    for var diagnostic in report.sorted where diagnostic.severity >= .warning {
      diagnostic.message = tree.plain(diagnostic.message)
      diagnostic.help = diagnostic.help.map(tree.plain)
      var bare = diagnostic
      (bare.unit, bare.node, bare.help, bare.related) = (nil, nil, nil, [])
      if let node = diagnostic.node { bare.message.replace(node, with: "") }
      if positions[bare] == nil {
        positions[bare] = findings.count
        let found = diagnostic.span.map(places.text)
        let hasLine = found?.line ?? 0 > 0
        findings.append(
          Finding(
            diagnostic: diagnostic,
            place: found.map { Place(file: tree.path(of: $0.file), line: hasLine ? $0.line : nil) },
            column: hasLine ? found?.column : nil, fingerprint: fingerprints.next(bare).prefix { $0 != ":" }))
      }
      if let node = diagnostic.node, let position = positions[bare] {
        findings[position].nodes.append(fleet.child(node))
      }
    }
    return findings
  }

  /// - Parameter file: What the finding's file is called in the head.
  fileprivate func identity(file: (String) -> String, withMessage: Bool) -> [String] {
    [place.map { file($0.file) } ?? "", String(fingerprint), withMessage ? diagnostic.message : ""]
  }

  var summary: Sentence { "\(own: diagnostic.code.description) \(name: diagnostic.message)" }

  func change(isHidden: Bool = false) -> Change {
    let severity = diagnostic.severity
    return Change(
      isHidden ? .hidden : severity == .error ? .error : .warning,
      isHidden
        ? "a new setting or comment hides or lowers \(own: severity.rawValue) \(summary)"
        : "\(own: severity.rawValue) \(summary)", at: place,
      [
        "code": .string(diagnostic.code.description), "name": .string(diagnostic.name),
        "severity": .string(severity.rawValue), "message": .string(diagnostic.message),
        "column": column.map { .integer($0) }, "unit": diagnostic.unit.map { .string($0) },
        "help": diagnostic.help.map { .string($0) },
      ]
    ).on(nodes)
  }
}

extension [Finding] {
  /// Those that are not among the known ones, or are more severe now. Each known finding stands for one.
  ///
  /// - Parameter file: What the file of a known finding is called here.
  func without(_ known: [Finding], file: (String) -> String = { $0 }) -> [Finding] {
    var (rest, known) = (self, known)
    // Messages first, so that of two findings on one line the new one is left.
    for withMessage in [true, false] {
      var waiting = Dictionary(grouping: known) { $0.identity(file: file, withMessage: withMessage) }
      rest = rest.filter { finding in
        let key = finding.identity(file: { $0 }, withMessage: withMessage)
        let severity = finding.diagnostic.severity
        guard let index = waiting[key]?.lastIndex(where: { $0.diagnostic.severity >= severity }) else {
          return true
        }
        waiting[key]?.remove(at: index)
        return false
      }
      known = waiting.values.flatMap { $0 }
    }
    return rest
  }
}
