internal import Encodings
internal import Host

/// How editors name files (RFC 8089).
struct FileURI {
  /// Absolute, without `.` and `..`.
  let path: String
  /// Whether it is a file of this machine, and not one behind `scp:`, `git:` or `untitled:`.
  let isLocal: Bool

  /// `nil` where no file can have that name.
  init?(_ text: String) {
    let bytes = Array(text.utf8.prefix { $0 != UInt8(ascii: "?") && $0 != UInt8(ascii: "#") })
    guard let colon = bytes.firstIndex(of: UInt8(ascii: ":")) else { return nil }
    var (rest, host) = (bytes[(colon + 1)...], ArraySlice<UInt8>())
    if rest.starts(with: "//".utf8) {
      host = rest.dropFirst(2).prefix { $0 != UInt8(ascii: "/") }
      rest = rest[host.endIndex...]
    }
    // PATH_MAX.
    guard let decoded = Self.decoded(rest), decoded.count < 4096, !decoded.contains(0),
      let path = String(validating: decoded, as: UTF8.self)
    else { return nil }
    self.path = WorkingFolder(nil).absolute(path)
    isLocal =
      String(decoding: bytes[..<colon], as: UTF8.self).lowercased() == "file"
      && (host.isEmpty || host.elementsEqual("localhost".utf8))
  }

  static func text(of path: String) -> String {
    let parts = path.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
    return "file://"
      + parts.map { String(decoding: PercentEncoding.encode($0), as: UTF8.self) }.joined(separator: "/")
  }

  private static func decoded(_ text: ArraySlice<UInt8>) -> [UInt8]? {
    var (rest, bytes) = (text, [UInt8]())
    while let byte = rest.popFirst() {
      guard byte == UInt8(ascii: "%") else {
        bytes.append(byte)
        continue
      }
      let digits = rest.prefix(2).compactMap { Character(Unicode.Scalar($0)).hexDigitValue }
      guard digits.count == 2 else { return nil }
      bytes.append(UInt8(digits[0] * 16 + digits[1]))
      rest = rest.dropFirst(2)
    }
    return bytes
  }
}
