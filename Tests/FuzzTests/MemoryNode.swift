@testable import InstallerCalls

/// A node in memory: files and links by path, and nothing else. What it is asked to run fails, nobody answers, and the
/// clock stands still.
final class MemoryNode: InstallerCalls {
  enum Entry {
    case folder
    case file([UInt8])
    case link(String)
  }

  private(set) var entries: [String: Entry] = [".": .folder]
  private var open: [Int32: String] = [:]
  private var last: Int32 = 2
  private var time = 0

  /// Puts something there, and the folders above it.
  func put(_ path: String, _ entry: Entry) {
    var parent = Self.parent(path)
    while entries[parent] == nil {
      entries[parent] = .folder
      parent = Self.parent(parent)
    }
    entries[path] = entry
  }

  private static func parent(_ path: String) -> String {
    path.utf8.lastIndex(of: 47).map { String(path[..<$0]) } ?? "."
  }

  private func path(_ folder: Int32, _ name: String) -> String {
    let base = open[folder] ?? "."
    if name == "." { return base }
    return base == "." ? name : base + "/" + name
  }

  /// What is there, where every part above it is a folder.
  private func find(_ folder: Int32, _ name: String) -> Result<(path: String, entry: Entry), NodeErrno> {
    let path = path(folder, name)
    guard case .folder? = entries[Self.parent(path)] else { return .failure(.missing) }
    return entries[path].map { .success((path, $0)) } ?? .failure(.missing)
  }

  private func opened(_ path: String) -> Int32 {
    last += 1
    open[last] = path
    return last
  }

  func openNamed(_ path: String, isFolder: Bool) -> Int32 {
    if path == "/" { return opened(".") }
    return entries[path] == nil ? -2 : opened(path)
  }
  func openFolder(_ folder: Int32, _ path: String) -> Int32 {
    switch find(folder, path) {
    case .success((let path, .folder)): opened(path)
    case .success((_, .link)): -40
    case .success: -20
    case .failure(let reason): -reason.number
    }
  }
  func openFile(_ folder: Int32, _ path: String) -> Int32 {
    switch find(folder, path) {
    case .success((let path, .file)): opened(path)
    case .success((_, .link)): -40
    case .success: -21
    case .failure(let reason): -reason.number
    }
  }
  func create(_ folder: Int32, _ path: String, mode: UInt32) -> Int32 {
    guard case .failure(.missing) = find(folder, path) else { return -17 }
    put(self.path(folder, path), .file([]))
    return opened(self.path(folder, path))
  }
  func openAppending(_ folder: Int32, _ path: String) -> Int32 {
    if case .failure = find(folder, path) { put(self.path(folder, path), .file([])) }
    return openFile(folder, path)
  }
  func close(_ descriptor: Int32) -> Int32 {
    open[descriptor] = nil
    return 0
  }
  func read(_ descriptor: Int32, _ buffer: UnsafeMutableRawBufferPointer, at offset: Int) -> Int {
    guard case .file(let bytes)? = open[descriptor].flatMap({ entries[$0] }) else { return -9 }
    guard offset >= 0, offset < bytes.count else { return 0 }
    let count = min(buffer.count, bytes.count - offset)
    unsafe buffer.copyBytes(from: bytes[offset..<(offset + count)])
    return count
  }
  func write(_ descriptor: Int32, _ bytes: UnsafeRawBufferPointer) -> Int {
    guard let path = open[descriptor], case .file(let before)? = entries[path] else { return -9 }
    entries[path] = unsafe .file(before + Array(bytes))
    return bytes.count
  }
  func truncate(_ descriptor: Int32, to size: Int) -> Int32 { 0 }
  func status(_ descriptor: Int32) -> Result<NodeStatus, NodeErrno> {
    open[descriptor].flatMap { entries[$0] }.map { .success(Self.status($0)) } ?? .failure(.missing)
  }
  func status(_ folder: Int32, _ path: String) -> Result<NodeStatus, NodeErrno> {
    find(folder, path).map { Self.status($0.entry) }
  }
  private static func status(_ entry: Entry) -> NodeStatus {
    let (kind, size): (NodeKind, Int) =
      switch entry {
      case .folder: (.directory, 0)
      case .file(let bytes): (.file, bytes.count)
      case .link(let target): (.link, target.utf8.count)
      }
    return NodeStatus(kind: kind, mode: 0o755, owner: 0, group: 0, size: size)
  }
  func readLink(_ folder: Int32, _ path: String) -> Result<String, NodeErrno> {
    find(folder, path).flatMap { found in
      if case .link(let target) = found.entry { return .success(target) }
      return .failure(NodeErrno(22))
    }
  }
  func makeFolder(_ folder: Int32, _ path: String, mode: UInt32) -> Int32 {
    make(folder, path, .folder)
  }
  func changeMode(_ descriptor: Int32, _ mode: UInt32) -> Int32 { 0 }
  func changeOwner(_ descriptor: Int32, _ owner: UInt32, _ group: UInt32) -> Int32 { 0 }
  func makeLink(_ target: String, _ folder: Int32, _ path: String) -> Int32 {
    make(folder, path, .link(target))
  }
  private func make(_ folder: Int32, _ path: String, _ entry: Entry) -> Int32 {
    guard case .failure = find(folder, path) else { return -17 }
    guard case .folder? = entries[Self.parent(self.path(folder, path))] else { return -2 }
    entries[self.path(folder, path)] = entry
    return 0
  }
  func rename(_ folder: Int32, _ path: String, to other: String) -> Int32 {
    guard case .success(let found) = find(folder, path) else { return -2 }
    if case .folder = found.entry { return -20 }
    entries[found.path] = nil
    put(self.path(folder, other), found.entry)
    return 0
  }
  func renameNew(_ folder: Int32, _ path: String, to other: String) -> Int32 {
    guard case .failure = find(folder, other) else { return -17 }
    return rename(folder, path, to: other)
  }
  func remove(_ folder: Int32, _ path: String) -> Int32 {
    guard case .success(let found) = find(folder, path) else { return -2 }
    if case .folder = found.entry { return -21 }
    entries[found.path] = nil
    return 0
  }
  func removeFolder(_ folder: Int32, _ path: String) -> Int32 {
    guard case .success((let path, .folder)) = find(folder, path) else { return -2 }
    guard !entries.keys.contains(where: { $0.hasPrefix(path + "/") }) else { return -39 }
    entries[path] = nil
    return 0
  }
  func sync(_ descriptor: Int32) -> Int32 { 0 }
  func syncFileSystem(_ descriptor: Int32) -> Int32 { 0 }
  func reread(_ descriptor: Int32) -> Int32 { 0 }
  func tryLock(_ descriptor: Int32) -> Int32 { 0 }
  func space(_ descriptor: Int32) -> Result<NodeSpace, NodeErrno> {
    .success(
      NodeSpace(
        bytes: 1 << 40, inodes: 1 << 20, total: 1 << 41, block: 4096, isReadOnly: false, isNoExec: false))
  }
  func list(_ descriptor: Int32) -> Result<[String], NodeErrno> {
    guard let path = open[descriptor] else { return .failure(.missing) }
    let start = path == "." ? "" : path + "/"
    let names = entries.keys.filter { $0.hasPrefix(start) && $0 != "." }.map {
      $0.dropFirst(start.utf8.count)
    }
    return .success(names.filter { !$0.utf8.contains(47) }.map { String($0) }.sorted())
  }
  func fork(_ work: () -> Bool) -> Int32 { -11 }
  func join(_ process: Int32) -> Bool { false }
  func run(_ words: [String], input: [UInt8], outputLimit: Int, milliseconds: Int) -> NodeRun {
    NodeRun(status: 1, output: [])
  }
  func connect(_ address: String, port: Int, milliseconds: Int) -> Int32 { -111 }
  func exchange(_ address: String, port: Int, _ question: [UInt8], limit: Int, milliseconds: Int) -> [UInt8] {
    []
  }
  func linkFile(_ folder: Int32, _ path: String, in otherFolder: Int32, at other: String) -> Int32 {
    guard case .success((_, let entry)) = find(folder, path) else { return -2 }
    return make(otherFolder, other, entry)
  }
  func random() -> UInt64 { 7 }
  func seconds() -> Int { 1_800_000_000 }
  func milliseconds() -> Int { time }
  func pause(milliseconds: Int) { time += milliseconds }
  func isClockSet() -> Int32 { 1 }
  func name(_ which: NodeName) -> String { which == .machine ? "x86_64" : "magnus" }
  func user() -> Int32 { 0 }
  func processorLevel() -> Int32 { 1 }
}
