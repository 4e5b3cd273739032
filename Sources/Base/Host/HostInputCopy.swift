private import CHost
private import Synchronization

/// This program's standard input for one of several programs that all read it. It goes as fast as the slowest of them.
public final class HostInputCopy: Sendable {
  /// The end of a pipe, until it is given up.
  private let reader: Mutex<Int32>

  private init(_ reader: Int32) { self.reader = Mutex(reader) }

  deinit { close() }

  /// Begins to read the standard input.
  public static func make(_ count: Int) throws(HostError) -> [HostInputCopy] {
    var copies: [HostInputCopy] = []
    var writers: [Int32] = []
    do throws(HostError) {
      for _ in 0..<count {
        var (reader, writer): (Int32, Int32) = (-1, -1)
        _ = unsafe try HostError.check("copy", "standard input", linux_pipe(&reader, &writer))
        copies.append(HostInputCopy(reader))
        writers.append(writer)
      }
      try HostThread.start(for: "standard input") { [writers] in distribute(to: writers) }
    } catch {
      for writer in writers { linux_close(writer) }
      throw error
    }
    return copies
  }

  /// Says that its program has ended or will not start, so that the others do not wait for it.
  public func close() {
    reader.withLock { number in
      if number >= 0 { linux_close(number) }
      number = -1
    }
  }

  /// A descriptor for the caller to close.
  func open() throws(HostError) -> Int32 {
    try HostError.check("read", "standard input", reader.withLock { linux_copy_descriptor($0) })
  }

  private static func distribute(to all: [Int32]) {
    var writers = all
    defer { for writer in all { linux_close(writer) } }
    while !writers.isEmpty {
      let piece: [UInt8]?
      // nohup(1) leaves a standard input that is not open for reading.
      do throws(HostError) { piece = try HostDescriptor.readAvailable(0, 65536, path: "") } catch { return }
      guard let piece else {
        HostMachine.pause(milliseconds: 10)
        continue
      }
      if piece.isEmpty { return }
      writers = writers.filter { write(piece, to: $0) }
    }
  }

  /// Whether the pipe still has a reader.
  private static func write(_ bytes: [UInt8], to writer: Int32) -> Bool {
    var done = 0
    while done < bytes.count {
      let count = unsafe bytes.withUnsafeBytes { buffer in
        let rest = unsafe UnsafeRawBufferPointer(rebasing: buffer[done...])
        return unsafe linux_write_quiet(writer, rest.baseAddress, rest.count)
      }
      guard count >= 0 else { return false }
      done += count
    }
    return true
  }
}
