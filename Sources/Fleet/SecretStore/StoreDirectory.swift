internal import Host
internal import Synchronization

/// The files of a store as bytes, by their paths below it. In a transaction, changes stay in memory until it commits, and
/// reads see them.
struct StoreDirectory: Sendable {
  struct Content {
    let bytes: [UInt8]
    let mode: UInt16
  }

  private struct Change {
    let name: String
    /// `nil` removes the file.
    let content: Content?
    /// Whether all earlier changes must survive a power cut if this one does.
    var isBarrier = false
  }

  private final class Transaction: Sendable {
    let changes = Mutex<(ordered: [Change], latest: [String: Content?])>(([], [:]))
  }

  /// Where files are written before they get their names.
  private static let staging = ".new"
  /// The host keys of many nodes, or the largest secret in armour.
  private static let limit = 16 << 20

  let path: String
  private var transaction: Transaction?

  init(_ path: String) { self.path = path }

  var hasChanges: Bool { transaction?.changes.withLock { !$0.ordered.isEmpty } ?? false }

  var isInTransaction: Bool { transaction != nil }

  mutating func begin() { transaction = Transaction() }

  /// `nil` if there is no such file. A link is not followed.
  func status(_ name: String) throws(HostError) -> (kind: FileKind, mode: UInt16, size: Int)? {
    if let pending = pending(name) { return pending.map { (.file, $0.mode, $0.bytes.count) } }
    if let status = try HostFile.status(path + "/" + name) { return (status.kind, status.mode, status.size) }
    // A store that is not a directory must not pass for an empty one.
    do throws(HostError) { _ = try HostFolder(path) } catch { if !error.isAbsence { throw error } }
    return nil
  }

  /// `nil` if there is no such file. The mode is that of the file that was read.
  func read(_ name: String) throws(HostError) -> Content? {
    if let pending = pending(name) { return pending }
    guard try status(name) != nil else { return nil }
    let reader = try HostFolder(path).openBelow(name)
    return Content(bytes: try reader.readAll(limit: Self.limit), mode: reader.status.mode)
  }

  /// `FOLDER/NAME` for everything in one folder or in all, in order.
  func list(_ only: String? = nil) throws(HostError) -> [String] {
    var names = Set<String>()
    if try status(".") != nil {
      for folder in try HostFile.list(path)
      where folder.kind == .directory && folder.name == only ?? folder.name {
        guard !folder.name.hasPrefix(".") else { continue }
        names.formUnion(try HostFile.list(path + "/" + folder.name).map { folder.name + "/" + $0.name })
      }
    }
    for (name, content) in transaction?.changes.withLock({ $0.latest }) ?? [:]
    where only.map({ name.hasPrefix($0 + "/") }) ?? name.contains("/") {
      if content == nil { names.remove(name) } else { names.insert(name) }
    }
    return names.sorted()
  }

  func write(_ bytes: [UInt8], as name: String, mode: UInt16 = 0o644, isBarrier: Bool = false)
    throws(HostError)
  {
    try apply(Change(name: name, content: Content(bytes: bytes, mode: mode), isBarrier: isBarrier))
  }

  /// Lets the reads of a transaction see a private file that is never written.
  func lend(_ bytes: [UInt8], as name: String) {
    transaction?.changes.withLock { $0.latest[name] = Content(bytes: bytes, mode: 0o600) }
  }

  func remove(_ name: String) throws(HostError) {
    if try status(name) != nil { try apply(Change(name: name, content: nil)) }
  }

  /// Writes what has changed so far, and returns when that is on the disk.
  func commit() throws(HostError) {
    let changes = transaction?.changes.withLock { changes in
      defer { changes = ([], [:]) }
      return changes.ordered
    }
    try store(changes ?? [])
  }

  private func pending(_ name: String) -> Content?? {
    guard let transaction else { return nil }
    return transaction.changes.withLock { $0.latest[name] }
  }

  private func apply(_ change: Change) throws(HostError) {
    guard let transaction else { return try store([change]) }
    transaction.changes.withLock {
      $0.ordered.append(change)
      $0.latest[change.name] = .some(change.content)
    }
  }

  /// All bytes are on the disk before the first name changes, so a full disk changes nothing. Names change in order, so a
  /// killed run leaves a state that its caller has passed through.
  private func store(_ changes: [Change]) throws(HostError) {
    guard !changes.isEmpty else { return }
    try HostFile.makeDirectories(path, mode: 0o700)
    let root = try HostFolder(path)
    // What a killed run left behind; the lock keeps other runs away.
    try root.removeTree(Self.staging)
    defer { try? root.removeTree(Self.staging) }
    let staged = try root.make(Self.staging, mode: 0o700)
    // Syncing the file system also waits for the writes of other programs, which only pays for many files.
    let isLarge = changes.count > 64
    for (index, change) in changes.enumerated() {
      guard let content = change.content else { continue }
      let writer = try staged.create("\(index)", mode: content.mode)
      try writer.write(content.bytes)
      if !isLarge { try writer.sync() }
    }
    let folders = Set(changes.compactMap { $0.name.split(separator: "/").dropLast().first }).map(String.init)
    for folder in folders {
      try HostFile.makeDirectories("\(path)/\(folder)", mode: 0o700)
      // Refuses a link, which could lead anywhere.
      _ = try root.open(folder)
    }
    if isLarge { try root.syncFileSystem() }
    for (index, change) in changes.enumerated() {
      let target = path + "/" + change.name
      if change.isBarrier { try root.syncFileSystem() }
      if change.content == nil {
        try HostFile.removeTree(target)
      } else {
        try HostFile.rename("\(path)/\(Self.staging)/\(index)", to: target)
      }
    }
    guard !isLarge else { return try root.syncFileSystem() }
    for folder in folders { try root.open(folder).sync() }
    try root.sync()
  }
}
