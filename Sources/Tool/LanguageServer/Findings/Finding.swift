internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings

/// A finding with its places as the editor counts them.
struct Finding: Hashable {
  /// A text with its place: a remark on it, or what replaces it.
  struct Placed: Hashable {
    let location: Location
    let text: String
  }

  let location: Location
  /// `nil` for the reason why something could not be checked.
  let code: Code?
  private let severity: Severity
  let message: String
  private var related: [Placed] = []
  /// Of its fix; none without one.
  private(set) var edits: [Placed] = []
  private(set) var isFixSafe = false

  /// - Parameter top: For a finding without a place.
  init(_ same: SameFindings, top: Location, locate: (Span) -> Location?) {
    let found = same.first
    location = found.span.flatMap(locate) ?? top
    code = found.code
    severity = found.severity
    message = Self.lines([found.message] + found.quotation, note: same.others, help: found.help)
    related = found.related.compactMap { label in
      locate(label.span).map { Placed(location: $0, text: label.message) }
    }
    guard let fix = found.fix, fix.applicability != .display else { return }
    let placed = fix.edits.compactMap { edit in
      locate(edit.span).map { Placed(location: $0, text: edit.text) }
    }
    if placed.count == fix.edits.count { edits = placed }
    isFixSafe = fix.applicability == .safe
  }

  init(_ failure: CommandFailure, at top: Location) {
    location = top
    code = nil
    severity = .error
    message = Self.lines([failure.message], note: nil, help: failure.help)
  }

  init(note: String, at top: Location) {
    location = top
    code = nil
    severity = .note
    message = DiagnosticRenderer.harmless(note)
  }

  /// Whether it starts, ends or lies in these bytes.
  func touches(_ bytes: Range<Int>) -> Bool {
    location.bytes.lowerBound <= bytes.upperBound && bytes.lowerBound <= location.bytes.upperBound
  }

  var json: JSONValue {
    let level =
      switch severity {
      case .error: 1
      case .warning: 2
      case .note: 3
      }
    let others = related.map {
      JSONValue.object([
        "location": $0.location.json, "message": .string(DiagnosticRenderer.harmless($0.text)),
      ])
    }
    return .object([
      "range": location.range, "severity": .integer(level), "code": code.map { .string($0.description) },
      "source": .string("imagegen"), "message": .string(message),
      "relatedInformation": others.isEmpty ? nil : .array(others),
    ])
  }

  private static func lines(_ first: [String], note: String?, help: String?) -> String {
    let more = [note.map { "note: " + $0 }, help.map { "help: " + $0 }]
    return (first + more.compactMap { $0 }).map(DiagnosticRenderer.harmless).joined(separator: "\n")
  }
}
