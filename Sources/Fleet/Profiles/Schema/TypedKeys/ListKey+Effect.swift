internal import FleetModel

extension ListKey {
  /// Returns the same key for a place in which it has another effect.
  func with(_ effect: Effect) -> ListKey { ListKey(self, field: field.with(effect)) }

  private init(_ key: ListKey, field: Field) {
    self.field = field
    grammar = key.grammar
    defaultValues = key.defaultValues
  }
}
