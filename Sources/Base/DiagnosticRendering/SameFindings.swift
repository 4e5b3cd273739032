public import Diagnostics

/// Findings that say the same of the same place for several nodes: a line of a service is wrong once,
/// however many nodes run it.
public struct SameFindings {
  /// Most nodes named one by one.
  private static let named = 3

  /// The first of them.
  public let first: Diagnostic
  /// The same finding on further nodes.
  private(set) var repetitions: [Diagnostic] = []

  private var nodes: [String] { repetitions.compactMap(\.node) }

  /// The names of all nodes, or `nil` unless there are several.
  var sharingNodes: [String]? { repetitions.isEmpty ? nil : ([first] + repetitions).compactMap(\.node) }

  /// The finding as a baseline records it, which stays the same when nodes come and go.
  var shared: Diagnostic {
    var finding = first
    if finding.span != nil { finding.node = nil }
    return finding
  }

  /// What a reader sees of a finding.
  private struct Key: Hashable {
    let code: Code
    let severity: Severity
    let message: String
    let span: Span?
    let help: String?
    let unit: String?
  }

  /// Groups in the order their first findings have; findings without a place stay alone.
  public static func groups(of findings: [Diagnostic]) -> [SameFindings] {
    var groups: [SameFindings] = []
    var places: [Key: Int] = [:]
    for finding in findings {
      let key = Key(
        code: finding.code, severity: finding.severity, message: withoutNode(finding.message, finding.node),
        span: finding.span, help: finding.help.map { withoutNode($0, finding.node) }, unit: finding.unit)
      if finding.span != nil, finding.node != nil, let place = places[key] {
        groups[place].repetitions.append(finding)
      } else {
        if finding.node != nil { places[key] = groups.count }
        groups.append(SameFindings(first: finding))
      }
    }
    return groups
  }

  /// A text without the name of the node it is about: a value of `defaults` is wrong once for all of them.
  private static func withoutNode(_ text: String, _ node: String?) -> String {
    guard let node, mentions(node, in: text) else { return text }
    var words: [Substring] = []
    var rest = text[...]
    while let start = rest.firstIndex(where: isPartOfName) {
      let end = rest[start...].firstIndex { !isPartOfName($0) } ?? rest.endIndex
      words += [rest[..<start], rest[start..<end] == node ? "" : rest[start..<end]]
      rest = rest[end...]
    }
    return words.joined() + rest
  }

  /// Searching bytes is many times quicker than searching characters, and each node of a fleet may have a finding.
  private static func mentions(_ node: String, in text: String) -> Bool {
    let bytes = Array(text.utf8)
    let name = Array(node.utf8)
    return bytes.indices.contains { bytes[$0] == name.first && bytes[$0...].starts(with: name) }
  }

  private static func isPartOfName(_ character: Character) -> Bool {
    character.isASCII && (character.isLetter || character.isNumber || character == "-")
  }

  /// "the same on node02, node03 and 7 other nodes"; `nil` when there are none.
  public var others: String? {
    let nodes = nodes
    guard !nodes.isEmpty else { return nil }
    let rest = nodes.count - Self.named
    guard rest > 0 else { return "same on " + nodes.joined(separator: ", ") }
    return """
      same on \(nodes.prefix(Self.named).joined(separator: ", ")) and \(rest) other \
      \(rest == 1 ? "node" : "nodes")
      """
  }
}
