extension BundleManifest.Port {
  /// All of its numbers.
  public var numbers: ClosedRange<Int> { number...max(number, lastNumber ?? number) }

  /// Returns whether it is this port, or a range that contains it.
  public func contains(_ number: Int, transport: String) -> Bool {
    transport == self.transport && numbers.contains(number)
  }
}
