internal import CHost

/// Programs of the machine. No shell is ever between: arguments arrive as they are given.
public enum HostProgram {
  /// What a program left behind.
  public struct Result: Hashable, Sendable {
    /// Its exit status, or 128 and the signal that ended it, as a shell counts.
    public let status: Int32
    /// What it wrote to standard output.
    public let output: [UInt8]
    /// What it wrote to standard error.
    public let errors: [UInt8]

    /// Makes a result.
    public init(status: Int32, output: [UInt8], errors: [UInt8]) {
      self.status = status
      self.output = output
      self.errors = errors
    }
  }

  /// The file of this program.
  public static func ownPath() throws(HostError) -> String { try HostFile.target(of: "/proc/self/exe") }

  /// The path of a program as execvp(3) finds it; `nil` when `PATH` has none. A name with a slash is
  /// a path already. A workspace has no programs.
  public static func find(_ name: String) -> String? {
    guard !name.isEmpty, HostWorkspace.current == nil else { return nil }
    if name.utf8.contains(UInt8(ascii: "/")) { return isProgram(name) ? name : nil }
    let folders = HostEnvironment.value("PATH") ?? "/usr/local/bin:/usr/bin:/bin"
    for folder in folders.split(separator: ":", omittingEmptySubsequences: false) {
      let path = (folder.isEmpty ? "." : String(folder)) + "/" + name
      if isProgram(path) { return path }
    }
    return nil
  }

  /// Returns the path of a program on `PATH` or in an sbin directory, which Debian omits from an ordinary user's `PATH`.
  public static func findSystemProgram(named name: String) -> String? {
    find(name) ?? find("/usr/sbin/" + name) ?? find("/sbin/" + name)
  }

  private static func isProgram(_ path: String) -> Bool {
    unsafe (try? path.call("find") { unsafe linux_is_program($0) }) == 1
  }

  /// Runs a program to its end.
  ///
  /// - Parameters:
  ///   - argv: The program, looked up as by `find`, and its arguments.
  ///   - input: What it reads from standard input; it may end before it has read all.
  ///   - environment: All its variables; those of this process when `nil`.
  ///   - directory: Where it works.
  ///   - limit: How much it may write, output and errors together, in bytes.
  ///   - seconds: How long it may take.
  ///   - listener: Takes each line of its standard error as it arrives.
  ///   - source: What it reads after `input`.
  ///   - filter: Comes before `limit` and `listener`.
  /// - Throws: ENOENT when there is no such program, ETIMEDOUT and EFBIG when it was killed because
  ///   it took too long or wrote too much.
  public static func run(
    _ argv: [String], input: [UInt8] = [], environment: [String: String]? = nil, directory: String? = nil,
    limit: Int = 64 << 20, seconds: Int = 600, listener: (@Sendable ([UInt8]) -> Void)? = nil,
    source: Source? = nil, filter: (any Filter)? = nil
  ) throws(HostError) -> Result {
    guard let name = argv.first, let program = find(name) else {
      throw HostError(operation: "run", path: argv.first ?? "", errno: linux_ENOENT)
    }
    let variables = environment?.sorted { $0.key < $1.key }.map { $0.key + "=" + $0.value }
    guard (argv + (variables ?? [])).allSatisfy({ !$0.utf8.contains(0) }) else {
      throw HostError(operation: "run", path: name, errno: linux_EINVAL)
    }
    let opened = try source?.open()
    defer { if let opened { linux_close(opened.number) } }
    var run = ProgramRun(
      child: try start(program, argv, variables: variables, directory: directory), name: name, input: input,
      limit: limit, deadline: linux_milliseconds() + 1000 * Int64(max(seconds, 0)), listener: listener,
      source: opened, filter: filter)
    return try run.finish()
  }

  /// Starts a program that is found as by `find`, with the variables of this process.
  static func start(_ argv: [String], directory: String?) throws(HostError) -> linux_child {
    guard let name = argv.first, let program = find(name) else {
      throw HostError(operation: "run", path: argv.first ?? "", errno: linux_ENOENT)
    }
    guard argv.allSatisfy({ !$0.utf8.contains(0) }) else {
      throw HostError(operation: "run", path: name, errno: linux_EINVAL)
    }
    return try start(program, argv, variables: nil, directory: directory)
  }

  /// Runs a program with this one's streams and terminal, and passes on the signals that would end this one.
  ///
  /// - Returns: Its exit status, as a shell counts.
  public static func runInForeground(_ argv: [String]) throws(HostError) -> Int32 {
    guard let name = argv.first, let program = find(name), argv.allSatisfy({ !$0.utf8.contains(0) }) else {
      throw HostError(operation: "run", path: argv.first ?? "", errno: linux_ENOENT)
    }
    let arguments = unsafe CStrings(argv)
    defer { unsafe arguments.free() }
    return unsafe try program.check("run") { unsafe linux_run_in_foreground($0, arguments.start) }
  }

  /// Runs a program in place of this one; returns only where that fails.
  ///
  /// - Parameter variables: `NAME=VALUE`, for names that this program does not have.
  public static func replace(by argv: [String], adding variables: [String] = []) -> HostError {
    guard let name = argv.first, let program = find(name), argv.allSatisfy({ !$0.utf8.contains(0) }) else {
      return HostError(operation: "run", path: argv.first ?? "", errno: linux_ENOENT)
    }
    let arguments = unsafe CStrings(argv)
    let added: CStrings = unsafe CStrings(variables)
    defer {
      unsafe arguments.free()
      unsafe added.free()
    }
    let result = unsafe program.withCString { unsafe linux_replace($0, arguments.start, added.start) }
    return HostError(operation: "run", path: name, errno: -result)
  }

  private static func start(
    _ program: String, _ argv: [String], variables: [String]?, directory: String?
  ) throws(HostError) -> linux_child {
    let arguments = unsafe CStrings(argv)
    let environment = unsafe variables.map { unsafe CStrings($0) }
    defer {
      unsafe arguments.free()
      unsafe environment?.free()
    }
    var child = linux_child()
    let result = unsafe try program.call("run", and: directory ?? "") { path, folder in
      unsafe linux_spawn(&child, path, arguments.start, environment?.start, directory == nil ? nil : folder)
    }
    _ = try HostError.check("run", argv.first ?? program, result)
    return child
  }
}

/// A list of C strings with a null pointer at its end, as exec wants it.
@unsafe private struct CStrings {
  private let pointers: UnsafeMutableBufferPointer<UnsafeMutablePointer<CChar>?>

  init(_ texts: [String]) {
    unsafe pointers = .allocate(capacity: texts.count + 1)
    unsafe pointers.initialize(repeating: nil)
    for (index, text) in texts.enumerated() {
      let characters = text.utf8CString
      let copy = UnsafeMutableBufferPointer<CChar>.allocate(capacity: characters.count)
      _ = unsafe copy.initialize(from: characters)
      unsafe pointers[index] = copy.baseAddress
    }
  }

  var start: UnsafePointer<UnsafeMutablePointer<CChar>?>? { unsafe UnsafePointer(pointers.baseAddress) }

  func free() {
    for index in unsafe pointers.indices { unsafe pointers[index]?.deallocate() }
    unsafe pointers.deallocate()
  }
}
