internal import Diagnostics
internal import FleetModel
internal import FleetRules
internal import Profiles

/// A node's file with what an import adds to it.
public struct NodeChange {
  private(set) var text: NodeText
  private(set) var added: [NodeValue] = []
  private(set) var report: Report = Report()
  let passwords: [BMCPassword]
  private let source: ValueSource

  public var node: String { text.name.description }
  public var path: String { text.path }
  public var isNew: Bool { text.former == nil }
  public var keys: [String] { added.map { $0.key.description } }
  /// The keys, each with its value unless that may be a password.
  public var summary: String { added.map { $0.summary }.joined(separator: ", ") }

  init(_ node: NodeValues, to text: NodeText, _ networks: [Network]) {
    (self.text, source, passwords) = (text, node.source, node.passwords)
    for value in node.values.sorted(by: { $0.key < $1.key }) {
      do throws(Diagnostic) { try add(value, networks) } catch { report.add(error) }
    }
  }

  private mutating func add(_ value: NodeValue, _ networks: [Network]) throws(Diagnostic) {
    if let present = text.words(at: value.key.path) {
      guard !value.isAmong(present.value, networks) else { return }
      throw value.source.finding(
        ImportRules.contradiction,
        "\(value.summary) differs from the profile of \(node), which has "
          + (present.value.isEmpty ? "none" : present.value.joined(separator: ", ")),
        against: present.span, help: "correct the one that is wrong: an import never changes a value")
    }
    if let earlier = added.last, earlier.key == value.key {
      guard !value.isAmong(earlier.words, networks) else { return }
      throw value.source.finding(
        ImportRules.contradiction, "\(node) has another \(value.key) in \(earlier.source)",
        against: earlier.source.span,
        help: value.key == .mac
          ? "keep only the MAC address of the interface that the node boots from"
          : "correct or remove one of the two")
    }
    guard !text.isInherited, text.add(value.key, value.yaml) else {
      throw value.source.finding(
        ImportRules.unusableValue,
        "\(value.key) cannot be added to \(path)"
          + (text.isInherited ? ", which belongs to another fleet" : " without changing what is there"),
        help: "add the key to that file yourself")
    }
    added.append(value)
  }

  /// Where the part of the text comes from that a finding points at; `nil` for what the file had before.
  func source(of span: Span) -> ValueSource? {
    let keys: [String] = text.keys(to: span)
    return added.first { !keys.isEmpty && $0.key.path.starts(with: keys) }?.source ?? (isNew ? source : nil)
  }

  /// A message of `check` without the cells that it repeats.
  func concealing(_ message: String) -> String {
    let isPart: (Character?) -> Bool = { $0.map { $0.isLetter || $0.isNumber } ?? false }
    return added.flatMap { $0.hidden }.filter { $0 != node }.reduce(message) { message, word in
      let pieces: [Substring] = message.split(separator: word, omittingEmptySubsequences: false)
      return pieces.dropFirst().reduce(String(pieces.first ?? "")) { (start: String, piece: Substring) in
        let isInWord: Bool = isPart(start.last) || isPart(piece.first)
        return "\(start)\(isInWord ? word : "…")\(piece)"
      }
    }
  }
}
