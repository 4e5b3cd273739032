/// What a name of the file system is.
public enum NodeKind: Hashable, Sendable {
  case file, directory, link, other
}

/// What stat(2) says, as far as the installer asks.
public struct NodeStatus: Hashable, Sendable {
  /// What it is.
  public var kind: NodeKind
  /// Permission bits, set-id and sticky ones among them.
  public var mode: UInt32
  /// Numbers of owner and group.
  public var owner: UInt32
  /// Numbers of owner and group.
  public var group: UInt32
  /// Bytes.
  public var size: Int
  /// The file system that it is on.
  public var device: UInt64
  /// Its number there; 0 if unknown.
  public var inode: UInt64
  /// When it was last written to, in nanoseconds since 1970.
  public var modified: Int
  /// When its content or status last changed, in the same unit. Unlike `modified`, a program cannot set it.
  public var changed: Int

  /// Makes a status.
  public init(
    kind: NodeKind, mode: UInt32, owner: UInt32, group: UInt32, size: Int, device: UInt64 = 0,
    inode: UInt64 = 0, modified: Int = 0, changed: Int = 0
  ) {
    self.modified = modified
    self.changed = changed
    self.device = device
    self.inode = inode
    self.kind = kind
    self.mode = mode
    self.owner = owner
    self.group = group
    self.size = size
  }
}

/// What statvfs(3) says, as far as the installer asks.
public struct NodeSpace: Hashable, Sendable {
  /// Bytes that an ordinary user could still take.
  public var bytes: Int
  /// Inodes that are free.
  public var inodes: Int
  /// Bytes in all.
  public var total: Int
  /// The size of a block.
  public var block: Int
  /// Mounted read-only.
  public var isReadOnly: Bool
  /// Mounted so that nothing in it can be run.
  public var isNoExec: Bool
}

/// A socket that waits for connections or datagrams.
public struct NodeListener: Hashable, Sendable {
  /// The address in groups of four bytes, each read as a little-endian number. IPv4 has one group, and IPv6 four.
  public let address: [UInt32]
  public let port: Int
  public let inode: Int

  public init(address: [UInt32], port: Int, inode: Int) {
    self.address = address
    self.port = port
    self.inode = inode
  }
}

/// What a program did.
public struct NodeRun: Hashable, Sendable {
  /// Its exit status, 128 and its signal, or a negated errno where it could not be run or took too long.
  public var status: Int32
  /// What it printed, up to the size that was asked for.
  public var output: [UInt8]

  /// Makes a result.
  public init(status: Int32, output: [UInt8]) {
    self.status = status
    self.output = output
  }
}

/// Every effect that the installer has on a node and everything it learns from it: one function for each system call,
/// so that tests can stand between and count, refuse, cut off or write down each of them.
///
/// Numbers are as in C: a negated errno when the call fails. Paths are relative to an open folder; no part of them
/// may be a link or `..`.
public protocol InstallerCalls: AnyObject {
  /// The absolute path that relative paths of the command line begin at; empty if there is none.
  func workingDirectory() -> String
  func openNamed(_ path: String, isFolder: Bool) -> Int32
  func openFolder(_ folder: Int32, _ path: String) -> Int32
  func openFile(_ folder: Int32, _ path: String) -> Int32
  func create(_ folder: Int32, _ path: String, mode: UInt32) -> Int32
  func openAppending(_ folder: Int32, _ path: String) -> Int32
  func close(_ descriptor: Int32) -> Int32
  func read(_ descriptor: Int32, _ buffer: UnsafeMutableRawBufferPointer, at offset: Int) -> Int
  func write(_ descriptor: Int32, _ bytes: UnsafeRawBufferPointer) -> Int
  func truncate(_ descriptor: Int32, to size: Int) -> Int32
  func status(_ descriptor: Int32) -> Result<NodeStatus, NodeErrno>
  func status(_ folder: Int32, _ path: String) -> Result<NodeStatus, NodeErrno>
  func readLink(_ folder: Int32, _ path: String) -> Result<String, NodeErrno>
  func makeFolder(_ folder: Int32, _ path: String, mode: UInt32) -> Int32
  func changeMode(_ descriptor: Int32, _ mode: UInt32) -> Int32
  /// Sets when it was last written to, in nanoseconds since 1970.
  func changeTime(_ descriptor: Int32, _ modified: Int) -> Int32
  func changeOwner(_ descriptor: Int32, _ owner: UInt32, _ group: UInt32) -> Int32
  func makeLink(_ target: String, _ folder: Int32, _ path: String) -> Int32
  func rename(_ folder: Int32, _ path: String, to other: String) -> Int32
  /// Gives a file another name beside its own; not every file system has that.
  func linkFile(_ folder: Int32, _ path: String, in otherFolder: Int32, at other: String) -> Int32
  func remove(_ folder: Int32, _ path: String) -> Int32
  func removeFolder(_ folder: Int32, _ path: String) -> Int32
  func sync(_ descriptor: Int32) -> Int32
  func syncFileSystem(_ descriptor: Int32) -> Int32
  func reread(_ descriptor: Int32) -> Int32
  func tryLock(_ descriptor: Int32) -> Int32
  func space(_ descriptor: Int32) -> Result<NodeSpace, NodeErrno>
  /// Has a call that finds the disk full repeated for as long as `makeRoom` succeeds. Says whether calls can be repeated.
  func whenFull(_ makeRoom: (() -> Bool)?) -> Bool
  func list(_ descriptor: Int32) -> Result<[String], NodeErrno>
  func run(_ words: [String], input: [UInt8], outputLimit: Int, milliseconds: Int) -> NodeRun
  /// Runs a program without input, and keeps the end of what it writes to standard output and standard error.
  func runKeepingLastOutput(_ words: [String], outputLimit: Int, milliseconds: Int) -> NodeRun
  /// Has a copy of this process do work that changes nothing: the copy's number, for `join`.
  func fork(_ work: () -> Bool) -> Int32
  /// Waits for a copy, and says whether its work went well.
  func join(_ process: Int32) -> Bool
  /// Whether a port takes a connection: 0, or why not.
  func connect(_ address: String, port: Int, milliseconds: Int) -> Int32
  /// A connection over TCP, for `send`, `receive` and `close`.
  func openStream(_ address: String, port: Int, milliseconds: Int) -> Int32
  /// Sends once: how many of the bytes.
  func send(_ stream: Int32, _ bytes: ArraySlice<UInt8>, milliseconds: Int) -> Int
  /// Receives once: how many bytes, 0 at the end.
  func receive(_ stream: Int32, _ buffer: inout [UInt8], milliseconds: Int) -> Int
  /// Sends a datagram and gives the answer to it; nothing when there is none in time.
  func exchange(_ address: String, port: Int, _ question: [UInt8], limit: Int, milliseconds: Int) -> [UInt8]
  /// Returns the listening TCP sockets, or `nil` if the kernel cannot list them apart from its connections.
  func listTCPListeners() -> [NodeListener]?
  /// Reads from standard input; 0 at its end.
  func readInput(_ buffer: UnsafeMutableRawBufferPointer) -> Int
  func random() -> UInt64
  /// Seconds since 1970.
  func seconds() -> Int
  /// Of a clock that only goes forwards.
  func milliseconds() -> Int
  func pause(milliseconds: Int)
  /// 1 where the clock is synchronised, 0 where not.
  func isClockSet() -> Int32
  func name(_ which: NodeName) -> String
  /// The level of x86-64 that the processor has, 1 to 4; 0 for another kind.
  func processorLevel() -> Int32
  /// The effective user's number.
  func user() -> Int32
  /// Loads a kernel from open files, for kexec.
  func loadKernel(_ kernel: Int32, initrd: Int32, commandLine: String) -> Int32
  /// Starts it at once; returns only if that fails.
  func startKernel() -> Int32
}

extension InstallerCalls {
  /// For nodes of which every path is absolute.
  public func workingDirectory() -> String { "" }
  /// For file systems where a file has one name.
  public func linkFile(_ folder: Int32, _ path: String, in otherFolder: Int32, at other: String) -> Int32 {
    -NodeErrno.notPermitted.number
  }
  /// For file systems on which deleting a file frees nothing.
  public func whenFull(_ makeRoom: (() -> Bool)?) -> Bool { false }
  /// For file systems without dates.
  public func changeTime(_ descriptor: Int32, _ modified: Int) -> Int32 { -NodeErrno.notPermitted.number }
  /// For nodes without a kernel of their own.
  public func loadKernel(_ kernel: Int32, initrd: Int32, commandLine: String) -> Int32 {
    -NodeErrno.notImplemented.number
  }
  /// For the same.
  public func startKernel() -> Int32 { -NodeErrno.notImplemented.number }
  /// For the same.
  public func listTCPListeners() -> [NodeListener]? { nil }
  /// For nodes whose programs have only one short output.
  public func runKeepingLastOutput(_ words: [String], outputLimit: Int, milliseconds: Int) -> NodeRun {
    run(words, input: [], outputLimit: outputLimit, milliseconds: milliseconds)
  }
  /// For runs that are given nothing.
  public func readInput(_ buffer: UnsafeMutableRawBufferPointer) -> Int { 0 }
  /// For nodes on which no server runs.
  public func openStream(_ address: String, port: Int, milliseconds: Int) -> Int32 {
    -NodeErrno.refused.number
  }
  /// For the same.
  public func send(_ stream: Int32, _ bytes: ArraySlice<UInt8>, milliseconds: Int) -> Int {
    -Int(NodeErrno.refused.number)
  }
  /// For the same.
  public func receive(_ stream: Int32, _ buffer: inout [UInt8], milliseconds: Int) -> Int {
    -Int(NodeErrno.refused.number)
  }
}

/// A number of errno(3).
public struct NodeErrno: Error, Hashable, Sendable {
  /// The number, positive.
  public let number: Int32

  /// Takes a number.
  public init(_ number: Int32) { self.number = number }

  public static let notPermitted = NodeErrno(1)
  public static let missing = NodeErrno(2)
  public static let io = NodeErrno(5)
  public static let exists = NodeErrno(17)
  /// EXDEV.
  public static let otherDevice = NodeErrno(18)
  public static let notDirectory = NodeErrno(20)
  /// EINVAL: what was read is not what it should be.
  public static let notUnderstood = NodeErrno(22)
  public static let noSpace = NodeErrno(28)
  public static let readOnly = NodeErrno(30)
  public static let notEmpty = NodeErrno(39)
  public static let link = NodeErrno(40)
  /// EMFILE.
  public static let tooManyOpen = NodeErrno(24)
  public static let quota = NodeErrno(122)
  public static let wouldBlock = NodeErrno(11)
  public static let timedOut = NodeErrno(110)
  /// ENOSYS.
  public static let notImplemented = NodeErrno(38)
  /// ENODATA: of a kernel, that it has no signature.
  public static let noData = NodeErrno(61)
  public static let noKey = NodeErrno(126)
  public static let keyRejected = NodeErrno(129)
  /// ECONNREFUSED.
  public static let refused = NodeErrno(111)
}

/// What uname(2) names.
public enum NodeName: Int32, Sendable {
  /// `x86_64`.
  case machine = 0
  /// `6.1.0-18-amd64`.
  case release = 1
  /// The host's name.
  case host = 2
}
