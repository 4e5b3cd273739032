extension AddressBlock {
  /// Returns the block of all addresses of one family.
  public static func all(isIPv6: Bool) -> AddressBlock {
    AddressBlock(containing: isIPv6 ? .v6(high: 0, low: 0) : .v4(0), prefix: 0)
  }

  /// Returns whether each of its addresses is in one of the blocks.
  public func isCovered(by blocks: [AddressBlock]) -> Bool {
    if blocks.contains(where: { $0.covers(self) }) { return true }
    let inner = blocks.filter(covers)
    guard !inner.isEmpty else { return false }
    // Both halves must have a block in them, and each must be covered in turn.
    let halves = Dictionary(grouping: inner) { AddressBlock(containing: $0.base, prefix: prefix + 1) }
    return halves.count == 2 && halves.allSatisfy { $0.key.isCovered(by: $0.value) }
  }
}
