/// RFC 3986, 2.1 and 2.3.
public enum PercentEncoding {
  /// Keeps only the unreserved characters as they are.
  public static func encode(_ bytes: some Sequence<UInt8>) -> [UInt8] {
    bytes.flatMap { byte -> [UInt8] in
      switch byte {
      case 45, 46, 48...57, 65...90, 95, 97...122, 126: [byte]
      default: [37] + Hexadecimal.digits([byte], isUppercase: true)
      }
    }
  }

  /// A percent sign without two digits stays as it is.
  public static func decode(_ text: Substring) -> String {
    let pieces = text.split(separator: "%", omittingEmptySubsequences: false)
    var bytes = Array(pieces[0].utf8)
    for piece in pieces.dropFirst() {
      let hasDigits: Bool = piece.prefix(2).count(where: { $0.isHexDigit }) == 2
      let byte: UInt8? = hasDigits ? UInt8(piece.prefix(2), radix: 16) : nil
      bytes.append(byte ?? UInt8(ascii: "%"))
      bytes += piece.utf8.dropFirst(byte == nil ? 0 : 2)
    }
    return String(decoding: bytes, as: UTF8.self)
  }
}
