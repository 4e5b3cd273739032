internal import Diagnostics
internal import YAMLSources

/// The keys that keep their effect where imagegen generates less. A key that is new in the language is not among them.
struct KeySelection: Sendable {
  typealias Other = (path: String, span: Span)

  /// The selected keys, each as the names that lead to it. `*` stands for any entry of a map.
  private(set) var paths: [[Substring]]

  /// Selects these keys at the top of a document, and everything below them.
  init(keys: [any KeyDeclaration]) { paths = keys.map { [$0.name[...]] } }

  /// Returns this selection with more keys at the top of the document.
  func adding(_ keys: [any KeyDeclaration]) -> KeySelection { adding(keys, below: []) }

  /// Returns this selection with some keys of a section, such as `start`.
  func adding(_ keys: [any KeyDeclaration], in section: Field) -> KeySelection {
    adding(keys, below: [section.name[...]])
  }

  /// Returns this selection with some keys of every entry of a map, such as `ports`.
  func adding(_ keys: [any KeyDeclaration], inEachOf map: Field) -> KeySelection {
    adding(keys, below: [map.name[...], "*"])
  }

  private func adding(_ keys: [any KeyDeclaration], below parents: [Substring]) -> KeySelection {
    var selection = self
    selection.paths += keys.map { parents + [$0.name[...]] }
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
