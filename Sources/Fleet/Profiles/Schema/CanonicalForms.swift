internal import Diagnostics
internal import YAMLSources

/// The usual forms of the aliases and shorthands in one document. Validation collects them, so that composition and
/// decoding see only one form of each value.
struct CanonicalForms {
  /// The usual spelling of each alias, by its place.
  var spellings: [Span: String] = [:]
  /// The places of single values that stand for a list.
  var singleElementLists: Set<Span> = []
  /// The places of mappings of the form `{literal: TEXT}`.
  var literals: Set<Span> = []

  /// Returns the tree with each value in its usual form. All values keep their places.
  func applied(to node: YAMLNode) -> YAMLNode {
    guard !spellings.isEmpty || !singleElementLists.isEmpty || !literals.isEmpty else { return node }
    var result = node
    switch node.content {
    case .scalar(let text, let isPlain):
      result.content = .scalar(spellings[node.span] ?? text, isPlain: isPlain)
      if singleElementLists.contains(node.span) { result.content = .sequence([result]) }
    case .sequence(let elements):
      result.content = .sequence(elements.map(applied))
    case .mapping(let entries) where literals.contains(node.span):
      result = applied(to: entries[0].value)
      result.isLiteral = true
    case .mapping(let entries):
      result.content = .mapping(
        entries.map { YAMLEntry(key: $0.key, keySpan: $0.keySpan, value: applied(to: $0.value)) })
    }
    return result
  }
}
