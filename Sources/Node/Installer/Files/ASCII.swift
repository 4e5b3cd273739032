/// Names for the bytes that the installer's parsers look for.
enum ASCII {
  static var newline: UInt8 { .init(ascii: "\n") }
  static var space: UInt8 { .init(ascii: " ") }
  static var slash: UInt8 { .init(ascii: "/") }
  static var dot: UInt8 { .init(ascii: ".") }
  static var colon: UInt8 { .init(ascii: ":") }
  static var hyphen: UInt8 { .init(ascii: "-") }

  static func isDigit(_ byte: UInt8) -> Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) }

  static func isLowercaseHexDigit(_ byte: UInt8) -> Bool {
    isDigit(byte) || (UInt8(ascii: "a")...UInt8(ascii: "f")).contains(byte)
  }

  /// Returns whether a byte is a visible character or a space.
  static func isPrintable(_ byte: UInt8) -> Bool { (space...UInt8(ascii: "~")).contains(byte) }
}
