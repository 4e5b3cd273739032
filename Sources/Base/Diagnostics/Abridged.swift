extension Collection<String> {
  /// The first few of many names, for a message: `node01, node02, node03 and 9 more`.
  public func abridged(to limit: Int = 3) -> String {
    prefix(limit).joined(separator: ", ") + (count > limit ? " and \(count - limit) more" : "")
  }
}
