internal import Diagnostics
internal import Encodings
internal import Host

/// Messages on standard input and output, each behind a header with its length.
struct MessageStream {
  /// A file may have 1 MiB, and JSON takes up to six bytes for one.
  static let limits = JSONLimits(bytes: 8 << 20, depth: 64, takesAnyNumber: true)
  private static let maximumHeader = 4096

  enum Body {
    case bytes([UInt8])
    /// Its bytes are skipped as they arrive.
    case tooLarge(Int)
  }

  private var pending: [UInt8] = []
  /// What is left of a message that is too large.
  private var unwanted = 0
  private(set) var hasEnded = false

  /// The next message if all of it has arrived. Throws where the start of the one after it cannot be known.
  mutating func next() throws(CommandFailure) -> Body? {
    while true {
      if let body = try takeBody() { return body }
      if hasEnded, !pending.isEmpty || unwanted > 0 { throw Self.broken("the input ends inside a message") }
      guard !hasEnded, HostStream.isInputReady else { return nil }
      try wait()
    }
  }

  /// Waits for more input, or for its end.
  mutating func wait() throws(CommandFailure) {
    do throws(HostError) {
      let bytes = try HostStream.readStandardInput(atMost: 1 << 16)
      hasEnded = bytes.isEmpty
      pending += bytes
    } catch {
      throw .environment(error)
    }
  }

  static func send(_ message: JSONValue) throws(CommandFailure) {
    let body = message.compact
    do throws(HostError) {
      try HostStream.write(Array("Content-Length: \(body.count)\r\n\r\n".utf8) + body, to: .standardOutput)
    } catch {
      throw .environment(error)
    }
  }

  private mutating func takeBody() throws(CommandFailure) -> Body? {
    let skipped = min(unwanted, pending.count)
    pending.removeFirst(skipped)
    unwanted -= skipped
    guard let end = pending.prefix(Self.maximumHeader).firstRange(of: [13, 10, 13, 10]) else {
      guard pending.count >= Self.maximumHeader else { return nil }
      throw Self.broken("the header of a message is longer than \(Self.maximumHeader) bytes")
    }
    guard let length = Self.length(in: pending[..<end.lowerBound]) else {
      throw Self.broken("the header of a message needs one valid Content-Length")
    }
    guard length <= Self.limits.bytes else {
      pending.removeFirst(end.upperBound)
      unwanted = length
      return .tooLarge(length)
    }
    guard pending.count >= end.upperBound + length else { return nil }
    let body = Array(pending[end.upperBound..<end.upperBound + length])
    pending.removeFirst(end.upperBound + length)
    return .bytes(body)
  }

  private static func length(in header: ArraySlice<UInt8>) -> Int? {
    let name = "content-length:"
    let lines = header.split(separator: 10).map { line in
      String(decoding: line.filter { $0 > 0x20 }, as: UTF8.self).lowercased()
    }
    let values = lines.filter { $0.hasPrefix(name) }.map { $0.dropFirst(name.count) }
    guard values.count == 1, let length = Int(values[0]), length >= 0 else { return nil }
    return length
  }

  private static func broken(_ message: String) -> CommandFailure {
    CommandFailure(
      status: .findings, message: message,
      help: "let an editor start `imagegen lsp`; to see findings in a terminal, run `imagegen lint PATH`")
  }
}
