internal import Diagnostics
public import FleetModel

/// Returns the text with a space in place of each control character. Journals, probes and tasks may print
/// sequences that a terminal would obey.
public func terminalSafe(_ text: String) -> String {
  String(
    String.UnicodeScalarView(text.unicodeScalars.map { $0.properties.generalCategory == .control ? " " : $0 })
  )
}

/// Returns a number with its noun, such as `1 node` or `2 nodes`.
public func countPhrase(_ number: Int, noun: String) -> String {
  "\(number) \(noun)\(number == 1 ? "" : "s")"
}

extension Sequence<Name> {
  /// All names, such as `node01, node02`.
  public var listed: String { map(\.description).joined(separator: ", ") }
}

extension [Name] {
  /// The first names, such as `node01, node02, node03 and 9 more`.
  public var abridged: String { map(\.description).abridged() }
}
