import InstallerCalls

/// A change that a run asked the file system for, for replaying what a loss of power leaves of it.
enum FileChange {
  case makeFolder(String, UInt32)
  case create(String, UInt32)
  case write(String, [UInt8])
  case mode(String, UInt32)
  case link(String, to: String)
  case rename(String, to: String)
  /// Another name for a file.
  case name(String, at: String)
  case remove(String)
  /// The file or folder itself, data and entries.
  case sync(String)
  case syncAll
}

/// The real file system with somebody in between, who counts calls, fails one, cuts the run off before one, and
/// writes changes down. Programs are not run: they are recorded, and answer what the test says.
final class LabCalls: InstallerCalls {
  private let real = LinuxCalls()
  /// Calls so far, closing files and asking the time left out: neither changes anything.
  private(set) var count = 0
  /// From this call on nothing is done any more, as if the process had been killed before it.
  var killBefore: Int?
  /// The call that fails, and with which errno.
  var fail: (call: Int, errno: Int32)?
  /// From this call on the disk is full: nothing that takes room is done.
  var fullFrom: Int?
  /// Whether the failing call was asked for at all.
  private(set) var hasFailed = false
  /// Every write takes one byte at most this often.
  var shortWrites = 0
  /// Programs that were asked for.
  private(set) var programs: [[String]] = []
  /// What they answer; by default all is well.
  var answer: ([String]) -> NodeRun = { words in
    NodeRun(status: 0, output: words.contains("is-active") ? Array("active\n".utf8) : [])
  }
  private(set) var changes: [FileChange] = []
  /// Told before each call.
  var before: ((_ name: String, _ call: Int) -> Void)?
  /// Names of calls, in order.
  private(set) var names: [String] = []
  /// The paths of open files, below the root.
  private var paths: [Int32: String] = [:]
  var machine = "x86_64"
  /// The folder that is taken for the root of the running system.
  var running: String?
  /// What the kernel says to another one, and the command line that it was given.
  var kernelAnswer: Int32 = 0
  private(set) var kernelCommandLine: String?
  var isClockSynchronised = true
  /// Whether other machines answer.
  var hasPeers = true
  /// Ports that take no connection on any of them.
  var closedPorts: Set<Int> = []
  /// Whether another installer is at work.
  var isBusy = false
  /// Whether a file can have several names.
  var hasHardLinks = true
  /// Standard input.
  var input: [UInt8] = []
  /// Seconds since 1970. The clock of the boot begins with it.
  var time = 1_800_000_000

  /// How many changes there had been before each call.
  private var changesBefore: [Int] = []

  /// Calls, from 1, in runs of those before which the disk is the same: up to a call that changes something, and from
  /// the one behind it on.
  var alike: [ClosedRange<Int>] {
    var found: [ClosedRange<Int>] = []
    var start = 1
    for call in 1...max(1, count) where call == count || changesBefore[call] != changesBefore[start - 1] {
      found.append(start...call)
      start = call + 1
    }
    return found
  }

  var isDead: Bool { killBefore.map { count > $0 } ?? false }

  /// What a call is to give instead of being made.
  private func step(_ name: String) -> Int32? {
    count += 1
    before?(name, count)
    names.append(name)
    changesBefore.append(changes.count)
    // ESHUTDOWN is nothing that the installer knows.
    if isDead { return -108 }
    if let fail, fail.call == count {
      hasFailed = true
      return -fail.errno
    }
    let takesRoom = ["create", "openAppending", "write", "makeFolder", "makeLink", "linkFile"].contains(name)
    return takesRoom && fullFrom.map { count >= $0 } ?? false ? -28 : nil
  }

  private func path(_ folder: Int32, _ name: String) -> String {
    let base = paths[folder] ?? "."
    if name == "." { return base }
    return base == "." ? name : base + "/" + name
  }

  private func opened(_ descriptor: Int32, _ path: String) -> Int32 {
    if descriptor >= 0 { paths[descriptor] = path }
    return descriptor
  }

  private func change(_ result: Int32, _ change: FileChange) -> Int32 {
    if result >= 0 { changes.append(change) }
    return result
  }

  func workingDirectory() -> String { real.workingDirectory() }
  func openNamed(_ path: String, isFolder: Bool) -> Int32 {
    step("openNamed")
      ?? opened(real.openNamed(path == "/" ? running ?? path : path, isFolder: isFolder), ".")
  }
  func openFolder(_ folder: Int32, _ path: String) -> Int32 {
    step("openFolder") ?? opened(real.openFolder(folder, path), self.path(folder, path))
  }
  func openFile(_ folder: Int32, _ path: String) -> Int32 {
    step("openFile") ?? opened(real.openFile(folder, path), self.path(folder, path))
  }
  func create(_ folder: Int32, _ path: String, mode: UInt32) -> Int32 {
    if let result = step("create") { return result }
    let name = self.path(folder, path)
    return opened(change(real.create(folder, path, mode: mode), .create(name, mode)), name)
  }
  func openAppending(_ folder: Int32, _ path: String) -> Int32 {
    if let result = step("openAppending") { return result }
    let name = self.path(folder, path)
    if case .failure = real.status(folder, path) { changes.append(.create(name, 0o600)) }
    return opened(real.openAppending(folder, path), name)
  }
  func close(_ descriptor: Int32) -> Int32 {
    // Done in any case: a process that ends closes its files.
    paths[descriptor] = nil
    let result = real.close(descriptor)
    return step("close") ?? result
  }
  func read(_ descriptor: Int32, _ buffer: UnsafeMutableRawBufferPointer, at offset: Int) -> Int {
    if let result = step("read") { return Int(result) }
    return unsafe real.read(descriptor, buffer, at: offset)
  }
  func write(_ descriptor: Int32, _ bytes: UnsafeRawBufferPointer) -> Int {
    if let result = step("write") { return Int(result) }
    let isShort = shortWrites > 0 && count % shortWrites == 0 && bytes.count > 1
    let part = unsafe isShort ? UnsafeRawBufferPointer(rebasing: bytes[..<1]) : bytes
    let written = unsafe real.write(descriptor, part)
    if written > 0 { unsafe changes.append(.write(paths[descriptor] ?? "", Array(part.prefix(written)))) }
    return written
  }
  func truncate(_ descriptor: Int32, to size: Int) -> Int32 {
    step("truncate") ?? real.truncate(descriptor, to: size)
  }
  func status(_ descriptor: Int32) -> Result<NodeStatus, NodeErrno> {
    if let result = step("fstat") { return .failure(NodeErrno(-result)) }
    return real.status(descriptor).map(owned)
  }
  func status(_ folder: Int32, _ path: String) -> Result<NodeStatus, NodeErrno> {
    if let result = step("status") { return .failure(NodeErrno(-result)) }
    return real.status(folder, path).map(owned)
  }
  func readLink(_ folder: Int32, _ path: String) -> Result<String, NodeErrno> {
    if let result = step("readLink") { return .failure(NodeErrno(-result)) }
    return real.readLink(folder, path)
  }
  func makeFolder(_ folder: Int32, _ path: String, mode: UInt32) -> Int32 {
    step("makeFolder")
      ?? change(real.makeFolder(folder, path, mode: mode), .makeFolder(self.path(folder, path), mode))
  }
  func changeMode(_ descriptor: Int32, _ mode: UInt32) -> Int32 {
    step("changeMode") ?? change(real.changeMode(descriptor, mode), .mode(paths[descriptor] ?? "", mode))
  }
  func changeTime(_ descriptor: Int32, _ modified: Int) -> Int32 {
    step("changeTime") ?? real.changeTime(descriptor, modified)
  }
  /// Whoever runs the tests plays root: files stay theirs.
  func changeOwner(_ descriptor: Int32, _ owner: UInt32, _ group: UInt32) -> Int32 {
    step("changeOwner") ?? 0
  }
  func makeLink(_ target: String, _ folder: Int32, _ path: String) -> Int32 {
    step("makeLink")
      ?? change(real.makeLink(target, folder, path), .link(self.path(folder, path), to: target))
  }
  func rename(_ folder: Int32, _ path: String, to other: String) -> Int32 {
    step("rename")
      ?? change(
        real.rename(folder, path, to: other), .rename(self.path(folder, path), to: self.path(folder, other)))
  }
  func linkFile(_ folder: Int32, _ path: String, in otherFolder: Int32, at other: String) -> Int32 {
    if let result = step("linkFile") { return result }
    guard hasHardLinks else { return -1 }
    return change(
      real.linkFile(folder, path, in: otherFolder, at: other),
      .name(self.path(folder, path), at: self.path(otherFolder, other)))
  }
  func readInput(_ buffer: UnsafeMutableRawBufferPointer) -> Int {
    let count = min(buffer.count, input.count)
    unsafe buffer.copyBytes(from: input.prefix(count))
    input = Array(input.dropFirst(count))
    return count
  }
  func remove(_ folder: Int32, _ path: String) -> Int32 {
    step("remove") ?? change(real.remove(folder, path), .remove(self.path(folder, path)))
  }
  func removeFolder(_ folder: Int32, _ path: String) -> Int32 {
    step("removeFolder") ?? change(real.removeFolder(folder, path), .remove(self.path(folder, path)))
  }
  /// Not the machine's own disk: what is said to it is all that counts here, and it takes its time.
  func sync(_ descriptor: Int32) -> Int32 { step("sync") ?? change(0, .sync(paths[descriptor] ?? "")) }
  func syncFileSystem(_ descriptor: Int32) -> Int32 { step("syncFileSystem") ?? change(0, .syncAll) }
  func reread(_ descriptor: Int32) -> Int32 { step("reread") ?? real.reread(descriptor) }
  /// Not the real one: a program that another test is about to start holds it for a moment.
  func tryLock(_ descriptor: Int32) -> Int32 { step("tryLock") ?? (isBusy ? -11 : 0) }
  func space(_ descriptor: Int32) -> Result<NodeSpace, NodeErrno> {
    if let result = step("space") { return .failure(NodeErrno(-result)) }
    return real.space(descriptor)
  }
  func list(_ descriptor: Int32) -> Result<[String], NodeErrno> {
    if let result = step("list") { return .failure(NodeErrno(-result)) }
    return real.list(descriptor)
  }
  /// None: all work is done where it is counted.
  func fork(_ work: () -> Bool) -> Int32 { -11 }
  func join(_ process: Int32) -> Bool { false }
  func run(_ words: [String], input: [UInt8], outputLimit: Int, milliseconds: Int) -> NodeRun {
    if let result = step("run") { return NodeRun(status: result, output: []) }
    programs.append(words)
    guard words.starts(with: ["systemctl", "show"]), let end = words.firstIndex(of: "--") else {
      return answer(words)
    }
    // Tests answer for one unit at a time, and give its state as `is-active` does.
    let paragraphs = words[(end + 1)...].map { name in
      let state = answer(["systemctl", "is-active", name]).output
      return Array("ActiveState=".utf8) + (state.isEmpty ? [10] : state)
        + answer(["systemctl", "show", name]).output
    }
    return NodeRun(status: 0, output: Array(paragraphs.joined(separator: [10])))
  }
  func connect(_ address: String, port: Int, milliseconds: Int) -> Int32 {
    step("connect") ?? (hasPeers && !closedPorts.contains(port) ? 0 : -111)
  }
  func exchange(_ address: String, port: Int, _ question: [UInt8], limit: Int, milliseconds: Int) -> [UInt8] {
    []
  }
  func random() -> UInt64 { 7 }
  func seconds() -> Int { time }
  func milliseconds() -> Int { time * 1000 }
  func pause(milliseconds: Int) { time += milliseconds / 1000 + 1 }
  func loadKernel(_ kernel: Int32, initrd: Int32, commandLine: String) -> Int32 {
    kernelCommandLine = commandLine
    return kernelAnswer
  }
  func isClockSet() -> Int32 { isClockSynchronised ? 1 : 0 }
  func name(_ which: NodeName) -> String { which == .machine ? machine : "magnus" }
  func user() -> Int32 { 0 }
  func processorLevel() -> Int32 { 2 }

  private func owned(_ status: NodeStatus) -> NodeStatus {
    var status = status
    if status.owner == UInt32(real.user()) { status.owner = 0 }
    return status
  }
}
