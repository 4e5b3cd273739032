internal import FleetModel

extension DefaultedKey {
  /// Returns the same key with a default that only the manual mentions.
  ///
  /// The default still applies, but the JSON Schema omits it, and a profile that writes it out counts as asking for it.
  func withDefaultInWords() -> DefaultedKey {
    guard case .value(let text)? = field.documentedDefault else { return self }
    let described = Field(
      name, type: field.type, summary: field.summary, default: .described("`\(text)`"), effect: field.effect,
      example: field.example)
    return DefaultedKey(self, field: described)
  }

  private init(_ key: DefaultedKey, field: Field) {
    self.field = field
    grammar = key.grammar
    defaultValue = key.defaultValue
  }
}
