internal import Host
internal import Synchronization

/// Tells what a script writes from what ssh, the login shell and sudo wrote before it: the script begins both of its streams
/// with a mark.
final class ScriptOutput: HostProgram.Filter {
  private struct State {
    var preambles: [HostStream: [UInt8]] = [:]
    var started: Set<HostStream> = []
    var process: Int?
    var size = 0
  }

  /// Bytes that are held in memory.
  static let limit = 64 << 20
  static let mark = "imagegen-script-starts "
  /// A script's first line.
  static let announcement = "echo \(mark)$$; echo \(mark)$$ >&2\n"

  private let state = Mutex(State())
  private let reader: NodeShell.Attendance.Reader?

  /// - Parameter reader: Takes the output instead of the result.
  init(reader: NodeShell.Attendance.Reader? = nil) { self.reader = reader }

  /// The script's process on the node, once it has started.
  var process: Int? { state.withLock { $0.process } }
  var isTooLarge: Bool { state.withLock { $0.size > Self.limit } }
  /// The lines before the marks.
  var preamble: [String] {
    let texts = state.withLock { $0.preambles }
    return [HostStream.standardOutput, .standardError].flatMap { texts[$0]?.textLines ?? [] }
  }

  /// For another attempt to start the script.
  func forgetPreamble() { state.withLock { $0.preambles = [:] } }

  func keep(_ piece: [UInt8], of stream: HostStream) throws(HostError) -> [UInt8] {
    let own = afterMark(piece, of: stream)
    if let reader {
      try reader(own, stream)
      return []
    }
    state.withLock { $0.size += own.count }
    guard !isTooLarge else { throw HostError(operation: "keep the output of", path: "ssh", errno: 27) }
    return own
  }

  private func afterMark(_ piece: [UInt8], of stream: HostStream) -> [UInt8] {
    state.withLock { state in
      guard !state.started.contains(stream) else { return piece }
      let text = (state.preambles[stream] ?? []) + piece
      guard let mark = text.firstRange(of: Array(Self.mark.utf8)),
        let end = text[mark.upperBound...].firstIndex(of: 10)
      else {
        state.preambles[stream] = Array(text.suffix(8192))
        return []
      }
      state.started.insert(stream)
      state.process = Int(String(decoding: text[mark.upperBound..<end], as: UTF8.self))
      return Array(text[(end + 1)...])
    }
  }
}
