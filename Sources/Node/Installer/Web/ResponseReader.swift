internal import Bundles

/// Parses one HTTP/1 response (RFC 9112) incrementally. Interim responses are skipped.
struct ResponseReader {
  /// The part of the response that is expected next.
  private enum State {
    case statusLine, header, chunkSize, chunkEnd, trailer
    case body(remainingCount: Int)
    case chunk(remainingCount: Int)
    case bodyUntilEndOfStream
  }

  /// The maximum number of bytes before the body, and between two of its chunks.
  static let headerSizeLimit: Int = 100 << 10

  /// Whether the input comes from curl, which prints the server's headers but has already decoded a chunked body.
  private let isCurlOutput: Bool
  private var state: State = .statusLine
  private var partialLine: [UInt8] = []
  /// The number of bytes in the lines since the last byte of the body.
  private var headerSize: Int = 0
  private var status: Int = 0
  private var contentLength: Int?
  /// The last value of `Transfer-Encoding`.
  private var transferCoding: String?
  private var location: String?
  private var body: [UInt8] = []

  init(isCurlOutput: Bool = false) { self.isCurlOutput = isCurlOutput }

  /// The result if no more bytes arrive. It is a failure unless the body extends to the end of the stream.
  var responseAtEndOfStream: WebClient.Response {
    if case .bodyUntilEndOfStream = state { completedResponse } else { .failure(.connectionClosed) }
  }

  private var completedResponse: WebClient.Response { .status(status, body, location: location) }

  /// Parses the next bytes. Returns the response once it is complete, a failure if it is invalid, and otherwise `nil`.
  mutating func consume(_ bytes: ArraySlice<UInt8>) -> WebClient.Response? {
    var input = bytes
    while !input.isEmpty {
      switch state {
      case .bodyUntilEndOfStream:
        _ = consumeBody(upTo: input.count, from: &input)
      case .body(let count):
        let remainingCount = count - consumeBody(upTo: count, from: &input)
        if remainingCount == 0 { return completedResponse }
        state = .body(remainingCount: remainingCount)
      case .chunk(let count):
        let remainingCount = count - consumeBody(upTo: count, from: &input)
        state = remainingCount == 0 ? .chunkEnd : .chunk(remainingCount: remainingCount)
      case .statusLine, .header, .chunkSize, .chunkEnd, .trailer:
        if let response = consumeLine(from: &input) { return response }
      }
    }
    return nil
  }

  /// Moves up to `count` bytes from the input to the body and returns their number. Those beyond the size limit are discarded.
  private mutating func consumeBody(upTo count: Int, from input: inout ArraySlice<UInt8>) -> Int {
    let bytes = input.prefix(count)
    body += bytes.prefix(WebClient.bodySizeLimit - body.count)
    input = input.dropFirst(bytes.count)
    headerSize = 0
    return bytes.count
  }

  /// Buffers the input up to the next line break, and handles the line once it is complete.
  ///
  /// - Returns: The response or failure if parsing has ended, or `nil` if it continues.
  private mutating func consumeLine(from input: inout ArraySlice<UInt8>) -> WebClient.Response? {
    let bytes = input.prefix { $0 != ASCII.newline }
    let isComplete = bytes.count < input.count
    input = input.dropFirst(bytes.count + 1)
    partialLine += bytes
    headerSize += bytes.count + (isComplete ? 1 : 0)
    // A server of another protocol may send a greeting and then wait, so even a partial line is checked.
    if case .statusLine = state, !zip(partialLine, "HTTP/".utf8).allSatisfy({ $0 == $1 }) {
      return .failure(.notHTTP)
    }
    guard headerSize <= Self.headerSizeLimit else {
      return .failure(.other("the headers of the answer are too long"))
    }
    guard isComplete else { return nil }
    let line = partialLine.last == UInt8(ascii: "\r") ? partialLine.dropLast() : partialLine[...]
    partialLine = []
    return handleLine(line)
  }

  /// Interprets a complete line according to the current state, and advances the state.
  ///
  /// - Returns: The response or failure if parsing has ended, or `nil` if it continues.
  private mutating func handleLine(_ line: ArraySlice<UInt8>) -> WebClient.Response? {
    switch state {
    case .statusLine:
      guard let code = parseStatusCode(in: line) else { return .failure(.notHTTP) }
      status = code
      contentLength = nil
      transferCoding = nil
      location = nil
      state = .header
    case .header:
      if line.isEmpty { return finishHeaders() }
      recordLocation(from: line)
      if !isCurlOutput, !recordFraming(from: line) { return .failure(.notHTTP) }
    case .chunkSize:
      let digits = ByteMatcher.trimmingWhitespace(from: line.prefix { $0 != UInt8(ascii: ";") })
      guard let size = Self.parseUnsignedInteger(digits, radix: 16) else { return .failure(.notHTTP) }
      state = size == 0 ? .trailer : .chunk(remainingCount: size)
    case .chunkEnd:
      guard line.isEmpty else { return .failure(.notHTTP) }
      state = .chunkSize
    case .trailer:
      if line.isEmpty { return completedResponse }
    case .body, .chunk, .bodyUntilEndOfStream:
      break
    }
    return nil
  }

  /// Returns the code in a status line, or `nil` if the line is invalid. Only curl may report a version other than 1.x.
  private func parseStatusCode(in line: ArraySlice<UInt8>) -> Int? {
    let fields = line.split(separator: ASCII.space)
    guard fields.count > 1, isCurlOutput || fields[0].starts(with: "HTTP/1.".utf8), fields[1].count == 3,
      let code = Self.parseUnsignedInteger(fields[1], radix: 10), code >= 100
    else { return nil }
    return code
  }

  /// Stores the value of a header line if it is the first `Location` header.
  private mutating func recordLocation(from line: ArraySlice<UInt8>) {
    let prefix = "location:"
    guard location == nil, Self.lowercased(line.prefix(prefix.utf8.count)) == prefix else { return }
    let value = ByteMatcher.trimmingWhitespace(from: line.dropFirst(prefix.utf8.count))
    location = String(decoding: value, as: UTF8.self)
  }

  /// Stores the value of a `Content-Length` or `Transfer-Encoding` header, and ignores other headers.
  ///
  /// - Returns: `false` if the line is malformed or contradicts an earlier length.
  private mutating func recordFraming(from line: ArraySlice<UInt8>) -> Bool {
    // An indented line continues the previous header.
    if line.first == ASCII.space || line.first == UInt8(ascii: "\t") { return true }
    guard let colon = line.firstIndex(of: ASCII.colon) else { return false }
    let values = line[(colon + 1)...].split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false)
    switch Self.lowercased(line[..<colon]) {
    case "content-length":
      for value in values {
        guard let length = Self.parseUnsignedInteger(ByteMatcher.trimmingWhitespace(from: value), radix: 10),
          contentLength == nil || contentLength == length
        else { return false }
        contentLength = length
      }
    case "transfer-encoding":
      transferCoding = values.last.map { Self.lowercased(ByteMatcher.trimmingWhitespace(from: $0)) }
    default:
      break
    }
    return true
  }

  /// Sets the state that follows the headers (RFC 9112, 6.3). Returns the response if it is final and has no body.
  private mutating func finishHeaders() -> WebClient.Response? {
    if status < 200 {
      state = .statusLine
    } else if status == 204 || status == 304 {
      return completedResponse
    } else if transferCoding == "chunked" {
      state = .chunkSize
    } else if let contentLength {
      if contentLength == 0 { return completedResponse }
      state = .body(remainingCount: contentLength)
    } else {
      state = .bodyUntilEndOfStream
    }
    return nil
  }

  /// Parses a number that consists only of digits. Unlike `Int.init`, it rejects a sign.
  private static func parseUnsignedInteger(_ digits: ArraySlice<UInt8>, radix: Int) -> Int? {
    guard digits.first != UInt8(ascii: "+"), digits.first != ASCII.hyphen else { return nil }
    return Int(String(decoding: digits, as: UTF8.self), radix: radix)
  }

  private static func lowercased(_ bytes: ArraySlice<UInt8>) -> String {
    BundleManifest.lowercased(String(decoding: bytes, as: UTF8.self))
  }
}
