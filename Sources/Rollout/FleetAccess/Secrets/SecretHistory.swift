internal import Digests

/// Which value of each secret a node has, had before, and has left.
///
/// A rollout announces its files before the switch. Whether they have arrived is read from the node's files by whoever
/// looks next, so it does not matter where a rollout is killed, or whether the node goes back.
public struct SecretHistory: Equatable, Sendable {
  /// A salted digest of a value.
  public typealias Mark = String
  /// The path of a secret in the store; or that of a file on the node, if nothing tells what is in it.
  public typealias Key = String

  public struct Entry: Equatable, Sendable {
    /// The last value that the node had, even if its release no longer has the secret.
    public var value: Mark
    public var previous: Mark?
    /// The same for secrets that changed together, and higher for later changes.
    public var generation = 0
    /// Values that a rollout has replaced.
    public var replacedValues: Set<Mark> = []
  }

  public struct File: Equatable, Sendable {
    public let mark: Mark
    /// `nil` for a file that is not a secret of its own, such as a service's variables.
    public let key: Key?

    public init(mark: Mark, key: Key?) {
      self.mark = mark
      self.key = key
    }
  }

  public var salt: String
  public var entries: [Key: Entry] = [:]
  /// Secrets that were delivered as `key32`.
  public var dataKeys: Set<Key> = []
  /// What the node runs with, by path.
  public var files: [String: File] = [:]
  /// What the last rollout was about to deliver, until the node is found with all of it.
  public var announced: [String: File] = [:]

  /// Creates an empty history, by default with a random salt.
  public init(salt: String? = nil) {
    self.salt =
      salt ?? (0..<4).map { _ in String(UInt32.random(in: 0x1000_0000 ... .max), radix: 16) }.joined()
  }

  /// - Parameter digest: SHA-256 in hexadecimal, which is all that a node tells of its files.
  public func mark(digest: String) -> Mark { SHA256.digest(of: Array((salt + digest).utf8)).description }
  public func mark(of value: [UInt8]) -> Mark { mark(digest: SHA256.digest(of: value).description) }

  /// The secrets in `files`.
  public var activeKeys: Set<Key> { Set(files.values.compactMap(\.key)) }

  /// The values that the node has to keep.
  public var retainedMarks: Set<Mark> {
    Set(entries.values.map(\.value)).union(entries.values.compactMap(\.previous))
  }

  public func hasReplaced(_ value: [UInt8], of key: Key) -> Bool {
    let mark = mark(of: value)
    return entries[key].map { $0.value != mark && $0.replacedValues.contains(mark) } ?? false
  }

  /// Follows what has happened on the node since the record was written.
  ///
  /// - Parameters:
  ///   - found: The files that are there, each with the key that the profiles have for its path, or else the path.
  ///   - isFinal: The node is not about to go back.
  ///   - hasLeftovers: Files stay when a release no longer has them, as on NixOS.
  mutating func reconcile(with found: [String: File], isFinal: Bool, hasLeftovers: Bool) {
    let generation = (entries.values.map(\.generation).max() ?? 0) + 1
    var found = found
    if isFinal, !announced.isEmpty, announced.allSatisfy({ found[$0.key]?.mark == $0.value.mark }) {
      for file in announced.values { enter(file, generation, leaves: true) }
      for path in files.keys where hasLeftovers && announced[path] == nil && found[path]?.key == path {
        found[path] = nil
      }
      (files, announced) = (announced, [:])
    }
    // All else is the work of a rollback, of an earlier version or of a person. A rollout may undo it, so nothing is left.
    let recorded = files
    if isFinal { files = files.filter { found[$0.key]?.mark == $0.value.mark } }
    var running = activeKeys
    for (path, file) in found.sorted(by: { $0.key < $1.key })
    where files[path] == nil && (recorded[path] != nil || announced[path]?.mark != file.mark) {
      var key = (recorded[path] ?? file).key
      if let named = key, named == path || running.contains(named) && entries[named]?.value != file.mark {
        key = entries.filter { $0.value.value == file.mark }.keys.max() ?? path
      }
      let known = File(mark: file.mark, key: key)
      enter(known, generation, leaves: false)
      files[path] = known
      if let key { running.insert(key) }
    }
  }

  /// Gives a name to what was kept of an unknown file.
  mutating func identifyFile(at path: String, as key: Key) {
    guard entries[key] == nil, let entry = entries.removeValue(forKey: path) else { return }
    entries[key] = entry
    if let file = files[path], file.key == path { files[path] = File(mark: file.mark, key: key) }
  }

  /// Lets a renamed secret keep its past. The old name stays for the releases that have it.
  mutating func copyEntry(from key: Key, to new: Key) {
    guard entries[new] == nil else { return }
    entries[new] = entries[key]
    if dataKeys.contains(key) { dataKeys.insert(new) }
  }

  public mutating func removeEntry(for key: Key) {
    entries[key] = nil
    dataKeys.remove(key)
  }

  private mutating func enter(_ file: File, _ generation: Int, leaves: Bool) {
    guard let key = file.key, entries[key]?.value != file.mark else { return }
    var entry = Entry(value: file.mark)
    if let old = entries[key] {
      (entry.previous, entry.generation, entry.replacedValues) = (old.value, generation, old.replacedValues)
      if leaves {
        entry.replacedValues = old.replacedValues.union([old.value, old.previous ?? old.value]).subtracting([
          file.mark
        ])
      }
    }
    entries[key] = entry
  }
}

extension SecretHistory {
  /// Whether a file of the store has a value that a rollout has replaced on the node.
  public func hasReplacedValue(of file: DeliveredFile) -> Bool {
    guard let bytes = file.bytes, let key = file.historyKey else { return false }
    return hasReplaced(bytes, of: key)
  }
}
