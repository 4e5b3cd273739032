internal import Diagnostics
internal import Host

/// A web server's log of requests, as log rotation leaves it.
enum RequestLog {
  private static let limit = 1 << 30
  /// The first bytes of packed files, and what unpacks them.
  private static let packings: [(magic: [UInt8], program: String)] = [
    ([0x1f, 0x8b], "gzip"), ([0x28, 0xb5, 0x2f, 0xfd], "zstd"), ([0xfd, 0x37, 0x7a, 0x58, 0x5a], "xz"),
    ([0x42, 0x5a, 0x68], "bzip2"),
  ]

  /// Its text. What is no text is refused: its reports would be passed over, and a node would stay armed.
  static func read(_ path: String) throws(CommandFailure) -> String {
    let bytes: [UInt8]
    do throws(HostError) { bytes = try unpacked(path) } catch { throw .environment(error) }
    guard !bytes.contains(0) else {
      throw CommandFailure(
        status: .findings, message: "\(path) is not a text log",
        help: "use the web server's access log in UTF-8 or ASCII, plain or compressed")
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  private static func unpacked(_ path: String) throws(HostError) -> [UInt8] {
    let bytes = try HostFile.read(path, limit: limit)
    guard let packing = packings.first(where: { bytes.starts(with: $0.magic) }) else { return bytes }
    let result = try HostProgram.run([packing.program, "-d", "-c"], input: bytes, limit: limit)
    guard result.status == 0 else {
      throw HostError(operation: "unpack with \(packing.program)", path: path, errno: 5)
    }
    return result.output
  }
}

/// A log that the web server is still writing.
struct LogTail: ~Copyable {
  private var reader: HostReader
  private var offset = 0
  /// The beginning of a line whose end is not written yet.
  private var rest: [UInt8] = []

  init(_ path: String) throws(CommandFailure) {
    do throws(HostError) { reader = try HostReader(path) } catch { throw .environment(error) }
  }

  /// The lines with reports that are new since the last call.
  mutating func reports() throws(CommandFailure) -> String {
    var text = ""
    do throws(HostError) {
      let path = reader.path
      let now = try? HostReader(path).status
      let isRotated =
        now.map { [inode = reader.status.inode, offset] in $0.inode != inode || $0.size < offset } ?? false
      while case let bytes = try reader.read(1 << 20), !bytes.isEmpty {
        offset += bytes.count
        var lines = (rest + bytes).split(separator: 10, omittingEmptySubsequences: false)
        rest = Array(lines.removeLast().suffix(1 << 16))
        text += lines.map { String(decoding: $0, as: UTF8.self) + "\n" }.filter {
          $0.contains("GET /report/")
        }.joined()
      }
      if isRotated {
        reader = try HostReader(path)
        (offset, rest) = (0, [])
      }
    } catch {
      throw .environment(error)
    }
    return text
  }
}
