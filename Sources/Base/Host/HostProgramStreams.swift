internal import CHost

extension HostProgram {
  /// Input that is read only as fast as the program takes it.
  public enum Source: Sendable {
    /// That of this process.
    case standardInput
    /// The same, where other programs read it too.
    case copy(HostInputCopy)
    /// A regular file, without its first bytes.
    case file(String, skipping: Int)

    /// A descriptor for the caller to close, and its name in errors.
    func open() throws(HostError) -> (number: Int32, path: String) {
      if case .copy(let copy) = self { return (try copy.open(), "standard input") }
      guard case .file(let path, let offset) = self else {
        return (try HostError.check("read", "standard input", linux_copy_descriptor(0)), "standard input")
      }
      let number = unsafe try path.check("open") { name in unsafe linux_open_file(LINUX_HERE, name, true) }
      let result = linux_seek(number, Int64(offset))
      if result < 0 { linux_close(number) }
      _ = try HostError.check("read", path, result)
      return (number, path)
    }
  }

  /// Takes what a program writes, as it arrives.
  public protocol Filter: Sendable {
    /// What the result keeps of a piece. An error kills the program.
    func keep(_ piece: [UInt8], of stream: HostStream) throws(HostError) -> [UInt8]
  }
}
