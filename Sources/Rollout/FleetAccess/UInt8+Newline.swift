extension UInt8 {
  package static let newline: UInt8 = .init(ascii: "\n")
}
