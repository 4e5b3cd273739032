extension Sequence {
  /// Groups the elements that have equal keys. The groups are in the order of their first elements.
  public func grouped<Key: Hashable>(by key: (Element) -> Key) -> [[Element]] {
    Dictionary(grouping: enumerated()) { key($0.element) }.values
      .sorted { $0[0].offset < $1[0].offset }
      .map { $0.map(\.element) }
  }
}
