internal import Bundles

/// Reads one answer of HTTP/1 (RFC 9112) as its pieces arrive. Interim answers are passed over.
struct ResponseReader {
  /// Bytes that may come before a body, and between two of its chunks.
  static let headerSizeLimit = 100 << 10

  /// What is expected next.
  private enum Part {
    case statusLine, header, chunkSize, chunkEnd, trailer
    /// So many bytes.
    case body(Int), chunk(Int)
    /// Everything until the connection ends.
    case rest
  }

  /// Whether the text is curl's, which has the server's headers and a body without chunks.
  private let isDecoded: Bool
  private var part = Part.statusLine
  private var line: [UInt8] = []
  /// Bytes of lines since the last byte of the body.
  private var headCount = 0
  private var status = 0
  private var length: Int?
  /// The last of `Transfer-Encoding`.
  private var coding: String?
  private var location: String?
  private var body: [UInt8] = []

  init(isDecoded: Bool = false) { self.isDecoded = isDecoded }

  /// The answer, once these bytes have completed or spoilt it.
  mutating func consume(_ bytes: ArraySlice<UInt8>) -> WebClient.Response? {
    var rest = bytes
    while !rest.isEmpty {
      switch part {
      case .rest: _ = keep(rest.count, of: &rest)
      case .body(let count):
        let left = keep(count, of: &rest)
        if left == 0 { return whole }
        part = .body(left)
      case .chunk(let count):
        let left = keep(count, of: &rest)
        part = left == 0 ? .chunkEnd : .chunk(left)
      case .statusLine, .header, .chunkSize, .chunkEnd, .trailer:
        if let answer = takeLine(&rest) { return answer }
      }
    }
    return nil
  }

  /// The answer if no more bytes come.
  var responseAtEndOfStream: WebClient.Response {
    if case .rest = part { whole } else { .failure(.connectionClosed) }
  }

  private var whole: WebClient.Response { .status(status, body, location: location) }

  /// Takes up to so many bytes of the body; how many of them are still to come.
  private mutating func keep(_ count: Int, of rest: inout ArraySlice<UInt8>) -> Int {
    let piece = rest.prefix(count)
    body += piece.prefix(WebClient.bodySizeLimit - body.count)
    rest = rest.dropFirst(piece.count)
    headCount = 0
    return count - piece.count
  }

  private mutating func takeLine(_ rest: inout ArraySlice<UInt8>) -> WebClient.Response? {
    let piece = rest.prefix { $0 != 10 }
    let isComplete = piece.count < rest.count
    rest = rest.dropFirst(piece.count + 1)
    line += piece
    headCount += piece.count + (isComplete ? 1 : 0)
    // A server of another protocol may greet and then wait.
    if case .statusLine = part, !zip(line, "HTTP/".utf8).allSatisfy({ $0 == $1 }) {
      return .failure(.notHTTP)
    }
    guard headCount <= Self.headerSizeLimit else {
      return .failure(.other("the headers of the answer are too long"))
    }
    guard isComplete else { return nil }
    let text = line.last == 13 ? line.dropLast() : line[...]
    line = []
    return read(text)
  }

  private mutating func read(_ line: ArraySlice<UInt8>) -> WebClient.Response? {
    switch part {
    case .statusLine:
      let words = line.split(separator: 32)
      guard words.count > 1, isDecoded || words[0].starts(with: "HTTP/1.".utf8), words[1].count == 3,
        let number = Self.number(words[1], radix: 10), number >= 100
      else { return .failure(.notHTTP) }
      (status, length, coding, part) = (number, nil, nil, .header)
      location = nil
    case .header:
      if line.isEmpty { return beginBody() }
      if location == nil, Self.lowercased(line.prefix(9)) == "location:" {
        location = String(decoding: ByteMatcher.trimmingWhitespace(from: line.dropFirst(9)), as: UTF8.self)
      }
      if !isDecoded, !readHeader(line) { return .failure(.notHTTP) }
    case .chunkSize:
      guard let size = Self.number(ByteMatcher.trimmingWhitespace(from: line.prefix { $0 != 59 }), radix: 16)
      else {
        return .failure(.notHTTP)
      }
      part = size == 0 ? .trailer : .chunk(size)
    case .chunkEnd:
      guard line.isEmpty else { return .failure(.notHTTP) }
      part = .chunkSize
    case .trailer: if line.isEmpty { return whole }
    case .body, .chunk, .rest: break
    }
    return nil
  }

  /// Notes what says where the body ends; whether the line is a header that agrees with those before it.
  private mutating func readHeader(_ line: ArraySlice<UInt8>) -> Bool {
    // Continues the header above.
    if line.first == 32 || line.first == 9 { return true }
    guard let colon = line.firstIndex(of: 58) else { return false }
    let values = line[(colon + 1)...].split(separator: 44, omittingEmptySubsequences: false)
    switch Self.lowercased(line[..<colon]) {
    case "content-length":
      for value in values {
        guard let number = Self.number(ByteMatcher.trimmingWhitespace(from: value), radix: 10),
          length ?? number == number
        else {
          return false
        }
        length = number
      }
    case "transfer-encoding":
      coding = values.last.map { Self.lowercased(ByteMatcher.trimmingWhitespace(from: $0)) }
    default: break
    }
    return true
  }

  /// As RFC 9112, 6.3.
  private mutating func beginBody() -> WebClient.Response? {
    if status < 200 {
      part = .statusLine
    } else if status == 204 || status == 304 {
      return whole
    } else if coding == "chunked" {
      part = .chunkSize
    } else if let length {
      if length == 0 { return whole }
      part = .body(length)
    } else {
      part = .rest
    }
    return nil
  }

  /// Digits alone: `Int` would take a sign.
  private static func number(_ digits: ArraySlice<UInt8>, radix: Int) -> Int? {
    guard digits.first != 43, digits.first != 45 else { return nil }
    return Int(String(decoding: digits, as: UTF8.self), radix: radix)
  }

  private static func lowercased(_ bytes: ArraySlice<UInt8>) -> String {
    BundleManifest.lowercased(String(decoding: bytes, as: UTF8.self))
  }
}
