internal import Digests

/// The current, previous and replaced values of each secret on a node.
///
/// A rollout records ("announces") its files before it activates them. The next command checks on the node whether
/// they have arrived, so it does not matter when a rollout is killed or whether the node rolls back.
public struct SecretHistory: Equatable, Sendable {
  /// A salted digest of a value.
  public typealias Mark = String
  /// The path of a secret in the store, or the path of a file on the node if its secret is unknown.
  public typealias Key = String

  public struct Entry: Equatable, Sendable {
    /// The last value that the node had, even if its release no longer has the secret.
    public var value: Mark
    public var previous: Mark?
    /// A number that is equal for secrets that changed together, and higher for later changes.
    public var generation: Int = 0
    /// Values that a rollout has replaced.
    public var replacedValues: Set<Mark> = []
  }

  public struct File: Equatable, Sendable {
    public let mark: Mark
    /// The secret in the file, or `nil` for a derived file such as a service's variables.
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
  /// The files that the node currently uses, by path.
  public var files: [String: File] = [:]
  /// The files that the last rollout was about to deliver. They stay here until the node has them all.
  public var announced: [String: File] = [:]

  /// Creates an empty history, by default with a random salt.
  public init(salt: String? = nil) {
    self.salt =
      salt ?? (0..<4).map { _ in String(UInt32.random(in: 0x1000_0000 ... .max), radix: 16) }.joined()
  }

  /// Hashes a secret's plain digest with the salt, and returns the result, which identifies the value in the history.
  ///
  /// - Parameter digest: A SHA-256 digest in hexadecimal, which is all that a node reports of its files.
  public func mark(digest: String) -> Mark { SHA256.digest(of: Array((salt + digest).utf8)).description }

  /// Returns the salted digest that identifies a secret's value in this history.
  public func mark(of value: [UInt8]) -> Mark { mark(digest: SHA256.digest(of: value).description) }

  /// The keys of the secrets that the node currently uses.
  public var activeKeys: Set<Key> { Set(files.values.compactMap(\.key)) }

  /// The values that the node has to keep.
  public var retainedMarks: Set<Mark> {
    Set(entries.values.map(\.value)).union(entries.values.compactMap(\.previous))
  }

  /// Returns whether `value` is an earlier value of the secret that a rollout has replaced on the node.
  public func hasReplaced(_ value: [UInt8], of key: Key) -> Bool {
    guard let entry = entries[key] else { return false }
    let mark = mark(of: value)
    return entry.value != mark && entry.replacedValues.contains(mark)
  }

  /// Returns whether a file from the store has an earlier value that a rollout has replaced on the node.
  public func hasReplacedValue(of file: DeliveredFile) -> Bool {
    guard let bytes = file.bytes, let key = file.historyKey else { return false }
    return hasReplaced(bytes, of: key)
  }

  /// Updates the history to match the files that are on the node.
  ///
  /// - Parameters:
  ///   - actualFiles: The node's files. Each has the key that the profiles give its path, or else the path.
  ///   - isFinal: Whether the files will stay, because the node is not about to roll back.
  ///   - hasLeftovers: Whether files stay when a release no longer has them, as on NixOS.
  mutating func reconcile(with actualFiles: [String: File], isFinal: Bool, hasLeftovers: Bool) {
    let generation = (entries.values.map(\.generation).max() ?? 0) + 1
    var actualFiles = actualFiles
    let hasAllAnnouncedFiles = announced.allSatisfy { path, file in actualFiles[path]?.mark == file.mark }
    if isFinal, !announced.isEmpty, hasAllAnnouncedFiles {
      for file in announced.values { recordValue(of: file, generation: generation, isFromRollout: true) }
      for path in files.keys where hasLeftovers && announced[path] == nil && actualFiles[path]?.key == path {
        actualFiles[path] = nil
      }
      files = announced
      announced = [:]
    }
    recordUnannouncedChanges(in: actualFiles, generation: generation, isFinal: isFinal)
  }

  /// Records the changes to files that a rollback, an earlier version of imagegen or a person has made. A
  /// rollout may undo them, so no value is marked as replaced.
  private mutating func recordUnannouncedChanges(
    in actualFiles: [String: File], generation: Int, isFinal: Bool
  ) {
    let recordedFiles = files
    if isFinal { files = files.filter { path, file in actualFiles[path]?.mark == file.mark } }
    var usedKeys = activeKeys
    for (path, file) in actualFiles.sorted(by: { $0.key < $1.key }) where files[path] == nil {
      guard recordedFiles[path] != nil || announced[path]?.mark != file.mark else { continue }
      var key = (recordedFiles[path] ?? file).key
      // If the secret is unknown, or is in use with another value, the file is identified by its value.
      if let candidate = key,
        candidate == path || (usedKeys.contains(candidate) && entries[candidate]?.value != file.mark)
      {
        key = entries.filter { _, entry in entry.value == file.mark }.keys.max() ?? path
      }
      let identifiedFile = File(mark: file.mark, key: key)
      recordValue(of: identifiedFile, generation: generation, isFromRollout: false)
      files[path] = identifiedFile
      if let key { usedKeys.insert(key) }
    }
  }

  /// Moves the history of a file known only by its path on the node to the secret `key`, unless that has a history.
  mutating func identifyFile(at path: String, as key: Key) {
    guard entries[key] == nil, let entry = entries.removeValue(forKey: path) else { return }
    entries[key] = entry
    if let file = files[path], file.key == path { files[path] = File(mark: file.mark, key: key) }
  }

  /// Copies a renamed secret's history to its new path in the store, unless that has one. The old entry stays for
  /// the releases that use it.
  mutating func copyEntry(from key: Key, to newKey: Key) {
    guard entries[newKey] == nil else { return }
    entries[newKey] = entries[key]
    if dataKeys.contains(key) { dataKeys.insert(newKey) }
  }

  /// Removes the recorded values of a secret from the history.
  public mutating func removeEntry(for key: Key) {
    entries[key] = nil
    dataKeys.remove(key)
  }

  /// Makes a file's value the current value of its secret, and keeps the old value as the previous one.
  ///
  /// - Parameter isFromRollout: Whether a rollout delivered the file, which marks earlier values as replaced.
  private mutating func recordValue(of file: File, generation: Int, isFromRollout: Bool) {
    guard let key = file.key, entries[key]?.value != file.mark else { return }
    var entry = Entry(value: file.mark)
    if let oldEntry = entries[key] {
      entry.previous = oldEntry.value
      entry.generation = generation
      entry.replacedValues = oldEntry.replacedValues
      if isFromRollout {
        entry.replacedValues.insert(oldEntry.value)
        if let previous = oldEntry.previous { entry.replacedValues.insert(previous) }
        entry.replacedValues.remove(file.mark)
      }
    }
    entries[key] = entry
  }
}
