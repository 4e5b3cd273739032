internal import FleetAccess
internal import Host
internal import Synchronization

/// Prints the output of several nodes in whole lines, each prefixed with its node's name.
final class LabelledOutput: Sendable {
  private let prefixes: [[UInt8]]
  private let buffers: Mutex<[[HostStream: LineBuffer]]>
  private let firstError: Mutex<HostError?> = .init(nil)

  /// Creates the output for nodes with the given labels, which are padded to the same width.
  init(labels: [String]) {
    let width = labels.map(\.count).max() ?? 0
    prefixes = labels.map { Array(($0 + String(repeating: " ", count: width - $0.count) + " | ").utf8) }
    buffers = Mutex(labels.map { _ in [:] })
  }

  /// The first error that occurred while writing to a stream.
  var writeError: HostError? { firstError.withLock { $0 } }

  /// Buffers a chunk of a node's output, and prints the lines that it completes.
  func write(_ chunk: [UInt8], to stream: HostStream, fromNode node: Int) throws(HostError) {
    try writeLines(to: stream, fromNode: node) { $0.takeLines(afterAppending: chunk) }
  }

  /// Prints a node's unterminated last line on each stream.
  func flush(node: Int) throws(HostError) {
    for stream in [HostStream.standardOutput, .standardError] {
      try writeLines(to: stream, fromNode: node) { $0.flush() }
    }
  }

  /// Prints the lines that `takeLines` removes from a node's buffer, each with the node's label.
  private func writeLines(
    to stream: HostStream, fromNode node: Int, takeLines: (inout LineBuffer) -> [[UInt8]]
  )
    throws(HostError)
  {
    do throws(HostError) {
      try buffers.withLock { buffers throws(HostError) in
        var bytes: [UInt8] = []
        for line in takeLines(&buffers[node][stream, default: LineBuffer()]) {
          bytes += prefixes[node] + line + [UInt8.newline]
        }
        try HostStream.write(bytes, to: stream)
      }
    } catch {
      firstError.withLock { $0 = $0 ?? error }
      throw error
    }
  }
}
