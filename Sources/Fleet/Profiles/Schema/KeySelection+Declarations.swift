extension KeySelection {
  /// Selects these keys at the top of a document, and everything below them.
  init(keys: [any KeyDeclaration]) { self = KeySelection().adding(keys) }

  /// Returns this selection with more keys at the top of the document.
  func adding(_ keys: [any KeyDeclaration]) -> KeySelection { adding(keys, prefix: "") }

  /// Returns this selection with some keys of a section, such as `start`.
  func adding(_ keys: [any KeyDeclaration], in section: Field) -> KeySelection {
    adding(keys, prefix: section.name + ".")
  }

  /// Returns this selection with some keys of every entry of a map, such as `ports`.
  func adding(_ keys: [any KeyDeclaration], inEachOf map: Field) -> KeySelection {
    adding(keys, prefix: map.name + ".*.")
  }

  private func adding(_ keys: [any KeyDeclaration], prefix: String) -> KeySelection {
    keys.reduce(self) { $0.adding(prefix + $1.name) }
  }
}
