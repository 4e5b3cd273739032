/// RFC 3986, 2.1 and 2.3.
public enum PercentEncoding {
  /// Keeps only the unreserved characters as they are.
  public static func encode(_ bytes: some Sequence<UInt8>) -> [UInt8] {
    bytes.flatMap { byte -> [UInt8] in
      switch byte {
      case 45, 46, 48...57, 65...90, 95, 97...122, 126: [byte]
      default: [37] + [byte >> 4, byte & 15].map { $0 < 10 ? 48 + $0 : 55 + $0 }
      }
    }
  }
}
