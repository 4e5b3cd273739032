internal import Diagnostics
internal import YAMLSources

/// The keys that keep their effect where imagegen generates less. A key that is new in the language is not among them.
struct KeySelection: Sendable {
  typealias Other = (path: String, span: Span)

  private(set) var paths: [[Substring]]

  /// - Parameter paths: Such as `ports.*.tcp`. Each stands for all keys below it, too.
  init(_ paths: String...) { self.paths = paths.map { $0.split(separator: ".") } }

  func adding(_ more: String...) -> KeySelection {
    var selection: KeySelection = self
    selection.paths += more.map { $0.split(separator: ".") }
    return selection
  }

  /// The tree with these keys alone, and the other keys that it had.
  func split(_ tree: YAMLNode, at path: [String] = []) -> (kept: YAMLNode, others: [Other]) {
    guard case .mapping(let entries) = tree.content else { return (tree, []) }
    var kept: [YAMLEntry] = []
    var others: [Other] = []
    for entry in entries {
      let path = path + [entry.key]
      if paths.contains(where: { zip($0, path).allSatisfy { $0 == "*" || $0 == $1 } }) {
        let inner = split(entry.value, at: path)
        kept.append(YAMLEntry(key: entry.key, keySpan: entry.keySpan, value: inner.kept))
        others += inner.others
      } else {
        others.append((path.joined(separator: "."), entry.keySpan))
      }
    }
    return (YAMLNode(content: .mapping(kept), span: tree.span), others)
  }
}
