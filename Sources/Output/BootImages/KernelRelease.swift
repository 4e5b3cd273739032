/// What `uname -r` says, as a kernel and its modules state it.
enum KernelRelease {
  /// From the setup header of an x86 image (the kernel's boot protocol); `nil` for any other file.
  static func of(kernel bytes: [UInt8]) -> String? {
    guard bytes.count > 0x210, bytes[0x202..<0x206].elementsEqual("HdrS".utf8) else { return nil }
    let offset: Int = Int(bytes[0x20e]) | Int(bytes[0x20f]) << 8
    return offset == 0 ? nil : word(in: bytes.dropFirst(offset + 0x200))
  }

  static func of(module bytes: [UInt8]) -> String? {
    bytes.firstRange(of: "vermagic=".utf8).flatMap { word(in: bytes[$0.upperBound...]) }
  }

  private static func word(in bytes: ArraySlice<UInt8>) -> String? {
    let word: ArraySlice<UInt8> = bytes.prefix(64).prefix { (0x21...0x7e).contains($0) }
    return word.isEmpty ? nil : String(decoding: word, as: UTF8.self)
  }
}
