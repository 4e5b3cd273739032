private import CHost

/// Where this program writes.
public enum HostStream: Int32, Sendable {
  case standardOutput = 1
  case standardError = 2

  /// Makes sure that no file opened later becomes one of the standard streams because that was closed.
  public static func hold() { linux_hold_streams() }

  /// Whether nobody reads it any more.
  public var isAbandoned: Bool { linux_is_abandoned(rawValue) }

  /// Writes all bytes. EPIPE, and no signal, when nobody reads any more.
  public static func write(_ bytes: [UInt8], to stream: HostStream) throws(HostError) {
    let name = stream == .standardOutput ? "standard output" : "standard error"
    var done = 0
    while done < bytes.count {
      let count = unsafe bytes.withUnsafeBytes { buffer in
        let rest = unsafe UnsafeRawBufferPointer(rebasing: buffer[done...])
        return unsafe linux_write_quiet(stream.rawValue, rest.baseAddress, rest.count)
      }
      if count == -Int(linux_EAGAIN) {
        // Somebody made the terminal non-blocking; it takes more when it is ready.
        linux_wait_writable(stream.rawValue)
      } else {
        done += try HostError.check("write to", name, count)
      }
    }
  }

  /// All of standard input; EFBIG when it is more than `limit` bytes.
  public static func readStandardInput(limit: Int) throws(HostError) -> [UInt8] {
    try HostDescriptor(linux_copy_descriptor(0)).read(limit: limit, expecting: 0, path: "standard input")
  }

  /// The next bytes of standard input, as soon as there are any; none at its end.
  public static func readStandardInput(atMost count: Int) throws(HostError) -> [UInt8] {
    while true {
      if let bytes = try HostDescriptor.readAvailable(0, count, path: "standard input") { return bytes }
      _ = isInputReady(within: -1)
    }
  }

  /// Whether standard input has bytes or has ended, so that reading does not wait.
  public static var isInputReady: Bool { isInputReady(within: 0) }

  /// Returns the same after waiting up to this long for input. A negative time has no end.
  public static func isInputReady(within milliseconds: Int32) -> Bool {
    let input: [Int32] = [0]
    var ready: UInt64 = 0
    return unsafe linux_wait_readable(input, 1, milliseconds, &ready) < 0 || ready != 0
  }
}

/// What this program is connected to.
public enum HostTerminal {
  /// Whether an open descriptor is a terminal.
  public static func isTerminal(_ descriptor: Int32) -> Bool { linux_is_terminal(descriptor) }

  /// Whether a stream is a terminal.
  public static func isTerminal(_ stream: HostStream) -> Bool { isTerminal(stream.rawValue) }
}

/// The variables this program was started with.
public enum HostEnvironment {
  /// The value of a variable; `nil` when it is not set or is no UTF-8.
  public static func value(_ name: String) -> String? {
    let value = unsafe try? name.call("read") { key in
      unsafe linux_environment(key).flatMap { unsafe String(validatingCString: $0) }
    }
    return value ?? nil
  }
}

/// Random bytes of the system.
public enum HostRandom {
  /// Bytes fit for keys (getrandom(2)).
  public static func bytes(_ count: Int) throws(HostError) -> [UInt8] {
    var result: Int32 = 0
    let bytes = unsafe [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
      result = unsafe linux_random(buffer.baseAddress, count)
      filled = result < 0 ? 0 : count
    }
    _ = try HostError.check("read", "the system's random numbers", result)
    return bytes
  }
}

/// The machine, as far as this process may use it.
public enum HostMachine {
  /// How many processors this process may run on; at least 1.
  public static var processors: Int { Int(linux_processors()) }

  /// Raises the limit of open files as far as this process may: each program that it talks to takes several.
  public static func allowManyFiles() { linux_allow_many_files() }

  /// Waits.
  public static func pause(milliseconds: Int) { linux_pause(Int32(clamping: milliseconds)) }

  /// This process's number.
  public static var process: Int { Int(linux_process()) }
}

/// The clock of the machine. Only certificates are compared with it: nothing that is built depends on
/// the time.
public enum HostClock {
  /// Seconds since 1970-01-01T00:00:00Z.
  public static var secondsSince1970: Int { Int(linux_seconds()) }
  /// Milliseconds since some moment, which nobody sets: for waiting (CLOCK_MONOTONIC).
  public static var milliseconds: Int { Int(linux_milliseconds()) }
}

/// Ctrl-C during work that has to reach a safe point first.
public enum HostInterruption {
  /// From here on, the first signal only sets `isWanted`; the second one ends the program.
  public static func hold() throws(HostError) {
    _ = try HostError.check("catch", "signals", linux_count_interruptions())
  }

  /// From here on, a signal that ends this program ends those that it has started too.
  public static func passOn() { linux_pass_on_signals() }

  /// Ends all programs that this one has started, so that nothing waits for them.
  public static func endChildren() { linux_end_children() }

  /// Does work that waits for programs, and ends them when the work should end.
  public nonisolated(nonsending) static func endingChildren<Value>(
    _ work: nonisolated(nonsending) () async -> Value
  )
    async -> Value
  {
    let watcher: Task<Void, Never> = Task {
      while (try? await Task.sleep(for: .milliseconds(100))) != nil { if isWanted { endChildren() } }
    }
    let value: Value = await work()
    watcher.cancel()
    await watcher.value
    return value
  }

  /// Has such a signal remove a directory, and end this program with status 3; `nil` takes that back.
  public static func remove(_ directory: String?) {
    unsafe linux_remove_when_interrupted(directory)
  }

  /// Whether the work should end.
  public static var isWanted: Bool { linux_interruptions() > 0 }
}
