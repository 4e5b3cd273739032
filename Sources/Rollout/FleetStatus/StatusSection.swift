internal import Diagnostics
internal import Encodings

/// A part of a node's status, in each of the forms that `status` prints.
struct StatusSection {
  /// The members of the node's JSON object.
  private(set) var jsonMembers: [JSONValue.Member] = []
  /// The short phrases at the end of the node's row in the table.
  var notes: [String] = []
  /// The findings that need the operator's attention.
  var report: Report = .init()

  /// Appends a JSON member and, if given, the note that stands for it in the table.
  mutating func addField(_ key: String, value: JSONValue, note: String? = nil) {
    jsonMembers.append(.init(key, value))
    if let note { notes.append(note) }
  }

  /// Appends the JSON members, notes and findings of another section.
  mutating func append(contentsOf other: StatusSection) {
    jsonMembers += other.jsonMembers
    notes += other.notes
    report.merge(other.report)
  }
}
