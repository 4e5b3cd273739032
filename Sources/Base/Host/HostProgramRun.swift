internal import CHost

/// A program that is running, with what it has said so far.
struct ProgramRun {
  var child: linux_child
  let name: String
  var input: [UInt8]
  let limit: Int
  let deadline: Int64
  let listener: (@Sendable ([UInt8]) -> Void)?
  /// Where more input comes from, until its end.
  var source: OpenSource?
  let filter: (any HostProgram.Filter)?
  /// How much of `errors` the listener has.
  var heard = 0
  var written = 0
  var output: [UInt8] = []
  var errors: [UInt8] = []

  /// Feeds and reads the program until it ends; kills it when it breaks a limit.
  mutating func finish() throws(HostError) -> HostProgram.Result {
    _ = try converseOrKill(until: nil)
    return HostProgram.Result(status: try reap(), output: output, errors: errors)
  }

  /// The same until output and errors are complete; its input stays open. The exit status, if it has ended first.
  mutating func talk(until isComplete: @escaping Completion) throws(HostError) -> Int32? {
    try converseOrKill(until: isComplete) ? try reap() : nil
  }

  typealias Completion = ([UInt8], [UInt8]) -> Bool

  private mutating func reap() throws(HostError) -> Int32 {
    let status = unsafe linux_child_reap(&child)
    return try HostError.check("run", name, status)
  }

  private mutating func converseOrKill(until isComplete: Completion?) throws(HostError) -> Bool {
    do throws(HostError) {
      return try converse(until: isComplete)
    } catch {
      unsafe linux_child_kill(&child)
      _ = unsafe linux_child_reap(&child)
      throw error
    }
  }

  /// Whether the program has ended.
  private mutating func converse(until isComplete: Completion?) throws(HostError) -> Bool {
    while isComplete?(output, errors) != true {
      let isFed = input.count == written
      if isFed, source == nil, isComplete == nil { Self.close(&child.input) }
      var watched = child
      if isFed { watched.input = -1 }
      let left = deadline - linux_milliseconds()
      let wanted = isFed ? source?.number ?? -1 : -1
      let ready = unsafe try HostError.check("run", name, linux_child_wait(&watched, wanted, max(left, 0)))
      if ready & Int32(LINUX_SOURCE.rawValue) != 0 { try refill() }
      if ready & Int32(LINUX_INPUT.rawValue) != 0 { feed() }
      if ready & Int32(LINUX_OUTPUT.rawValue) != 0 { _ = try readOutput() }
      if ready & Int32(LINUX_ERRORS.rawValue) != 0 { _ = try readErrors() }
      if ready & Int32(LINUX_EXIT.rawValue) != 0 {
        // Reads what is in the pipes, not until their end: something that the program left running
        // may hold them open for ever.
        while try readOutput() {}
        while try readErrors() {}
        return true
      }
      if ready == 0 && left <= 0 { throw HostError(operation: "run", path: name, errno: linux_ETIMEDOUT) }
    }
    return false
  }

  private mutating func refill() throws(HostError) {
    var piece: [UInt8]? = []
    do throws(HostError) {
      piece = try source?.read(65536)
    } catch {
      // nohup(1) leaves a standard input that is not open for reading.
      guard error.errno == linux_EBADF else { throw error }
    }
    guard let piece else { return }
    (input, written) = (piece, 0)
    if piece.isEmpty { self.source = nil }
  }

  private mutating func feed() {
    let count = unsafe input.withUnsafeBytes { buffer in
      let rest = unsafe UnsafeRawBufferPointer(rebasing: buffer[written...])
      return unsafe linux_write_quiet(child.input, rest.baseAddress, rest.count)
    }
    if count >= 0 {
      written += count
    } else if count != -Int(linux_EAGAIN) {
      // It does not read any more: nothing is wrong with that.
      (written, source) = (input.count, nil)
    }
  }

  private mutating func readOutput() throws(HostError) -> Bool {
    guard let piece = try read(child.output) else { return false }
    if piece.isEmpty { Self.close(&child.output) }
    output += try kept(piece, of: .standardOutput)
    return !piece.isEmpty
  }

  private mutating func readErrors() throws(HostError) -> Bool {
    guard let piece = try read(child.errors) else { return false }
    if piece.isEmpty { Self.close(&child.errors) }
    errors += try kept(piece, of: .standardError)
    while let listener, let end = errors[heard...].firstIndex(of: 10) {
      listener(Array(errors[heard..<end]))
      heard = end + 1
    }
    return !piece.isEmpty
  }

  /// Reads a pipe once: nothing at its end, `nil` when there is nothing now or it is closed.
  private func read(_ pipe: Int32) throws(HostError) -> [UInt8]? {
    guard pipe >= 0 else { return nil }
    return try HostDescriptor.readAvailable(pipe, 65536, path: name)
  }

  private func kept(_ piece: [UInt8], of stream: HostStream) throws(HostError) -> [UInt8] {
    var piece = piece
    if let filter { piece = try filter.keep(piece, of: stream) }
    guard piece.count > limit - output.count - errors.count else { return piece }
    throw HostError(operation: "keep the output of", path: name, errno: linux_EFBIG)
  }

  private static func close(_ pipe: inout Int32) {
    if pipe >= 0 { linux_close(pipe) }
    pipe = -1
  }
}
