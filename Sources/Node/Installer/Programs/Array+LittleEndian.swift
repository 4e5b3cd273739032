extension [UInt8] {
  /// Returns the unsigned little-endian integer of `size` bytes at an offset.
  ///
  /// A value that does not fit becomes `Int.max`, which is beyond the end of every file.
  func littleEndianInteger(at offset: Int, size: Int) -> Int {
    var value: UInt64 = 0
    for index in 0..<size { value |= UInt64(self[offset + index]) << UInt64(8 * index) }
    return Int(clamping: value)
  }
}
