internal import CHost

extension HostProgram {
  /// Input that is read only as fast as the program takes it.
  public enum Source: Sendable {
    /// That of this process.
    case standardInput
    /// The same, where other programs read it too.
    case copy(HostInputCopy)
    /// These bytes of a regular file, one range after the other.
    case file(String, [Range<Int>])

    /// The caller closes its descriptor.
    func open() throws(HostError) -> OpenSource {
      if case .copy(let copy) = self {
        return OpenSource(number: try copy.open(), path: "standard input", ranges: nil)
      }
      guard case .file(let path, let ranges) = self else {
        let number = try HostError.check("read", "standard input", linux_copy_descriptor(0))
        return OpenSource(number: number, path: "standard input", ranges: nil)
      }
      let number = unsafe try path.check("open") { name in unsafe linux_open_file(LINUX_HERE, name, true) }
      return OpenSource(number: number, path: path, ranges: ranges.filter { !$0.isEmpty }[...])
    }
  }

  /// Takes what a program writes, as it arrives.
  public protocol Filter: Sendable {
    /// What the result keeps of a piece. An error kills the program.
    func keep(_ piece: [UInt8], of stream: HostStream) throws(HostError) -> [UInt8]
  }
}

/// A source that is being read.
struct OpenSource {
  let number: Int32
  /// Its name in errors.
  let path: String
  /// What is left of a file; `nil` for a stream.
  var ranges: ArraySlice<Range<Int>>?

  /// Reads once: nothing at its end, `nil` when there is nothing now.
  mutating func read(_ limit: Int) throws(HostError) -> [UInt8]? {
    guard var left = ranges else { return try HostDescriptor.readAvailable(number, limit, path: path) }
    guard let range = left.first else { return [] }
    _ = try HostError.check("read", path, linux_seek(number, Int64(range.lowerBound)))
    let piece = try HostDescriptor.readAvailable(number, min(limit, range.count), path: path)
    left[left.startIndex] = range.dropFirst(piece?.count ?? 0)
    ranges = left.drop { $0.isEmpty }
    return piece
  }
}
