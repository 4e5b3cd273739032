internal import CHost

/// Programs that run beside this one, and all that may happen while they do, one thing after the other.
///
/// They end with this program, however it ends: each is started through setpriv(1), which has the kernel kill it then
/// (PR_SET_PDEATHSIG), and through setsid(1), so that a terminal's signals come to this program alone, which says when
/// they end. Only one of these exists at a time.
public struct ChildProcesses: ~Copyable {
  /// What happened.
  public enum Event: Hashable, Sendable {
    /// A program wrote a line to standard output or standard error; without its end, and cut where it is endless.
    case line(member: String, text: String)
    /// A program ended, with its exit status, or 128 and the signal that ended it. All its lines came before.
    case ended(member: String, status: Int32)
    /// Somebody wants this program to end: SIGHUP, SIGINT or SIGTERM.
    case signal
    /// Time is up, and nothing happened.
    case quiet
  }

  private struct Member {
    let name: String
    var child: linux_child
    var output: [UInt8] = []
    var errors: [UInt8] = []
  }

  /// Most bytes of a line.
  private static let lineLimit = 16 << 10

  private var members: [Member] = []
  private var waiting: [Event] = []
  private var cable: linux_cable?
  private let signals: Int32

  /// Takes over the signals that end this program: they are events from here on.
  public init() throws(HostError) {
    signals = try HostError.check("catch", "signals", linux_catch_signals())
  }

  deinit {
    for member in members {
      var child = member.child
      unsafe linux_child_kill(&child)
      _ = unsafe linux_child_reap(&child)
    }
    if var cable { unsafe linux_cable_close(&cable) }
    linux_release_signals(signals)
  }

  /// Starts a program beside this one, with nothing to read from standard input.
  public mutating func start(
    _ name: String, _ argv: [String], directory: String? = nil
  ) throws(HostError) {
    guard let first = argv.first, let program = HostProgram.find(first) else {
      throw HostError(operation: "run", path: argv.first ?? "", errno: linux_ENOENT)
    }
    var child = try HostProgram.start(
      ["setpriv", "--pdeathsig", "KILL", "--", "setsid", program] + argv.dropFirst(), directory: directory)
    linux_close(child.input)
    child.input = -1
    members.append(Member(name: name, child: child))
  }

  /// Carries the frames of a cable while it waits, from here on.
  public mutating func carry(_ cable: consuming HostCable) { self.cable = cable.taken() }

  /// Whether a program is running.
  public func has(_ name: String) -> Bool { members.contains { $0.name == name } }

  /// Tells a program to read its configuration again (SIGHUP).
  public func reload(_ name: String) { signal(linux_SIGHUP, to: name) }

  /// Asks a program to end (SIGTERM); its end is an event.
  public func end(_ name: String) { signal(linux_SIGTERM, to: name) }

  /// Ends a program that does not want to (SIGKILL); its end is an event.
  public func kill(_ name: String) {
    for member in members where member.name == name {
      var child = member.child
      unsafe linux_child_kill(&child)
    }
  }

  private func signal(_ number: Int32, to name: String) {
    for member in members where member.name == name {
      var child = member.child
      unsafe linux_child_signal(&child, number)
    }
  }

  /// Ends all programs, with as many seconds for each as it may need for its goodbye; nothing of what they say then is
  /// told.
  public mutating func stop(seconds: Int) throws(HostError) {
    for member in members { end(member.name) }
    let deadline = linux_milliseconds() + Int64(seconds) * 1000
    while !members.isEmpty {
      if linux_milliseconds() >= deadline { for member in members { kill(member.name) } }
      waiting = []
      _ = try next(milliseconds: 100)
    }
    waiting = []
  }

  /// What happens next, within this time.
  public mutating func next(milliseconds: Int) throws(HostError) -> Event {
    let deadline = linux_milliseconds() + Int64(max(milliseconds, 0))
    while true {
      if linux_next_signal(signals) > 0 { return .signal }
      if !waiting.isEmpty { return waiting.removeFirst() }
      let left = deadline - linux_milliseconds()
      try wait(milliseconds: Int32(clamping: max(left, 0)))
      if waiting.isEmpty, left <= 0 { return .quiet }
    }
  }

  // MARK: Waiting

  private mutating func wait(milliseconds: Int32) throws(HostError) {
    var descriptors = [signals, cable?.card ?? -1, cable?.hears ?? -1]
    let first = descriptors.count
    for member in members { descriptors += [member.child.output, member.child.errors, member.child.exit] }
    // Kernels without pidfd_open(2): the end is looked for now and then.
    let isBlind = members.contains { $0.child.exit < 0 }
    var ready: UInt64 = 0
    let result = unsafe descriptors.withUnsafeBufferPointer { all in
      unsafe linux_wait_readable(
        all.baseAddress, Int32(all.count), isBlind ? min(milliseconds, 100) : milliseconds, &ready)
    }
    _ = try HostError.check("wait for", "programs", result)
    if ready & 6 != 0, var cable { unsafe linux_cable_carry(&cable) }
    for index in members.indices.reversed() {
      let bits = ready >> UInt64(first + 3 * index) & 7
      if bits & 1 != 0 { try read(index, isError: false) }
      if bits & 2 != 0 { try read(index, isError: true) }
      let hasEnded = unsafe bits & 4 != 0 || isBlind && linux_child_has_ended(&members[index].child)
      if hasEnded { try reap(index) }
    }
  }

  /// Reads what a program has written; at most a piece of it, so that nobody who is loud keeps others waiting.
  private mutating func read(_ index: Int, isError: Bool) throws(HostError) {
    let pipe = isError ? members[index].child.errors : members[index].child.output
    guard pipe >= 0, let piece = try HostDescriptor.readAvailable(pipe, 65536, path: members[index].name)
    else { return }
    if piece.isEmpty {
      linux_close(pipe)
      if isError { members[index].child.errors = -1 } else { members[index].child.output = -1 }
    }
    var rest = (isError ? members[index].errors : members[index].output) + piece
    while let end = rest.firstIndex(of: UInt8(ascii: "\n")) {
      tell(index, rest[..<end])
      rest.removeSubrange(...end)
    }
    if rest.count > Self.lineLimit || piece.isEmpty && !rest.isEmpty {
      tell(index, rest[...])
      rest = []
    }
    if isError { members[index].errors = rest } else { members[index].output = rest }
  }

  private mutating func tell(_ index: Int, _ bytes: ArraySlice<UInt8>) {
    let text = String(decoding: bytes.prefix(Self.lineLimit), as: UTF8.self)
    waiting.append(.line(member: members[index].name, text: text))
  }

  private mutating func reap(_ index: Int) throws(HostError) {
    for isError in [false, true] {
      // What is in the pipes, not until their end: something that was left running may hold them open for ever.
      for _ in 0..<16 { try read(index, isError: isError) }
    }
    for rest in [members[index].output, members[index].errors] where !rest.isEmpty { tell(index, rest[...]) }
    var child = members[index].child
    let status = unsafe linux_child_reap(&child)
    let name = members.remove(at: index).name
    waiting.append(.ended(member: name, status: try HostError.check("run", name, status)))
  }
}
