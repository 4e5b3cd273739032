extension Collection<UInt8> {
  /// Whether the bytes start with the UTF-8 byte order mark, which some editors write before a text.
  @inlinable public var hasByteOrderMark: Bool { starts(with: [0xef, 0xbb, 0xbf]) }

  /// The number of bytes in the byte order mark at the start, or 0 if there is none.
  @inlinable public var byteOrderMarkLength: Int { hasByteOrderMark ? 3 : 0 }
}

extension [UInt8] {
  /// Returns the bytes without the byte order mark at their start. If there is none, they are not copied.
  public func removingByteOrderMark() -> [UInt8] {
    hasByteOrderMark ? Array(dropFirst(byteOrderMarkLength)) : self
  }
}
