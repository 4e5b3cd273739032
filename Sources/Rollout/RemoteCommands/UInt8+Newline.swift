extension UInt8 {
  static let newline: UInt8 = .init(ascii: "\n")
}
