internal import Diagnostics

/// The comma-separated options of a mount, a swap or an encrypted device.
struct MountOptions {
  struct Option {
    let name: String
    let value: String?
    /// Its place in fstab or crypttab.
    let span: Span?

    var text: String { value.map { "\(name)=\($0)" } ?? name }
  }

  var all: [Option] = []

  /// - Parameter span: The place of the text, if it is written exactly so in a table.
  init(_ text: String, at span: Span? = nil) {
    var start = Int(span?.start ?? 0)
    for piece in text.pieces(at: ",", omitEmpty: false) {
      let end = start + piece.utf8.count
      defer { start = end + 1 }
      guard !piece.isEmpty else { continue }
      let equals = piece.firstIndex(of: "=")
      all.append(
        Option(
          name: String(piece[..<(equals ?? piece.endIndex)]),
          value: equals.map { String(piece[$0...].dropFirst()) },
          span: span.map { Span(source: $0.source, start: start, end: end) }))
    }
  }

  var text: String { all.map(\.text).joined(separator: ",") }

  var isNofail: Bool { has("nofail", unless: "fail") }
  var isNoauto: Bool { has("noauto", unless: "auto") }

  func has(_ name: String) -> Bool { all.contains { $0.name == name } }

  /// Returns whether an option is set, and its opposite does not follow it.
  func has(_ name: String, unless opposite: String) -> Bool {
    all.last { $0.name == name || $0.name == opposite }?.name == name
  }

  func named(_ name: String) -> [Option] { all.filter { $0.name == name } }
}
