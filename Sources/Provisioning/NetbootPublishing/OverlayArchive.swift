internal import Host

/// The compressed cpio archive that adds a node's own files to its boot image.
enum OverlayArchive {
  /// Returns the lines of all files in an archive, which separates the files with NUL bytes.
  static func lines(in archive: [UInt8]) throws(HostError) -> [String] {
    let result = try HostProgram.run(["gzip", "-d", "-c"], input: archive, limit: 16 << 20)
    guard result.status == 0 else { throw HostError(operation: "unpack", path: "its archive", errno: 5) }
    return result.output.split { $0 == 0 || $0 == UInt8(ascii: "\n") }.map {
      String(decoding: $0, as: UTF8.self)
    }
  }
}
