extension Array {
  /// The index of the first element that fulfils `isBehind`, which all after it must do; `count` if there is none. The
  /// standard library has no binary search.
  @inlinable public func partitioningIndex(where isBehind: (Element) -> Bool) -> Int {
    var (low, high) = (0, count)
    while low < high {
      let middle = (low + high) / 2
      if isBehind(self[middle]) { high = middle } else { low = middle + 1 }
    }
    return low
  }
}
