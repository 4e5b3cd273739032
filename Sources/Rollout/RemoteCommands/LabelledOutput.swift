internal import Host
internal import Synchronization

/// Passes on the output of several nodes in whole lines, each behind its node's name.
final class LabelledOutput: Sendable {
  private let prefixes: [[UInt8]]
  private let buffers: Mutex<[[HostStream: LineBuffer]]>
  private let firstFailure: Mutex<HostError?> = Mutex(nil)

  init(labels: [String]) {
    let width = labels.map(\.count).max() ?? 0
    prefixes = labels.map { Array(($0 + String(repeating: " ", count: width - $0.count) + " | ").utf8) }
    buffers = Mutex(labels.map { _ in [:] })
  }

  /// Why a stream took no more.
  var writeError: HostError? { firstFailure.withLock { $0 } }

  func write(_ piece: [UInt8], to stream: HostStream, fromNode node: Int) throws(HostError) {
    try write(stream, of: node) { $0.takeLines(afterAppending: piece) }
  }

  func flush(node: Int) throws(HostError) {
    for stream in [HostStream.standardOutput, .standardError] { try write(stream, of: node) { $0.flush() } }
  }

  private func write(_ stream: HostStream, of node: Int, _ lines: (inout LineBuffer) -> [[UInt8]])
    throws(HostError)
  {
    do throws(HostError) {
      try buffers.withLock { buffers throws(HostError) in
        var bytes: [UInt8] = []
        for line in lines(&buffers[node][stream, default: LineBuffer()]) {
          bytes += prefixes[node] + line + [10]
        }
        try HostStream.write(bytes, to: stream)
      }
    } catch {
      firstFailure.withLock { $0 = $0 ?? error }
      throw error
    }
  }
}
