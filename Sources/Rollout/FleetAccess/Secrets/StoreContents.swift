public import Host
internal import SecretGeneration
public import SecretStore

/// What a command has read of a store. Each file is opened once, so a plan and its run see the same values.
public struct StoreContents: Sendable {
  public let directory: SecretFolder
  public private(set) var values: [SecretFile: [UInt8]] = [:]
  public private(set) var missing: Set<SecretFile> = []
  /// Why the first file that is there could not be read.
  public private(set) var failure: SecretError?
  /// Files whose values here are earlier ones, which the operator has asked to bring back.
  public private(set) var restored: Set<SecretFile> = []

  /// - Parameter opens: Without it, only `missing` is known, and no key is needed.
  public init(reading files: Set<SecretFile>, from folder: SecretFolder, decrypts opens: Bool = true) {
    self.directory = folder
    guard opens else {
      missing = files.filter { (try? folder.state(of: $0)) == .missing }
      return
    }
    for file in files.sorted() {
      do throws(SecretError) { values[file] = try folder.read(file) } catch {
        if case .missing = error { missing.insert(file) } else { failure = failure ?? error }
      }
    }
  }

  public func read(_ file: SecretFile) throws(SecretError) -> [UInt8] {
    guard let value = values[file] else { throw .missing(file) }
    return value
  }

  public mutating func restore(_ earlier: [SecretFile: [UInt8]]) {
    values.merge(earlier) { $1 }
    missing.subtract(earlier.keys)
    restored.formUnion(earlier.keys)
  }
}

extension SecretFolder {
  /// Those of the release keys that `secrets rekey` has replaced. Needs no key.
  public func previousReleaseKeyIDs() throws(HostError) -> Set<String> {
    Set(
      try formerReleaseKeys().compactMap { try? read($0.publicHalf) }.compactMap {
        ReleasePublicKey(line: $0)?.identifier
      })
  }

  /// Whether `secrets remove` or `secrets rename` has taken a file out of it.
  public func hasRemoved(_ key: SecretHistory.Key) -> Bool {
    SecretFile(key)?.secret.flatMap { try? lines(of: .removal(of: $0)) } != nil
  }

  /// Writes values that come from the nodes.
  ///
  /// - Parameter isKept: Whether a node has the value that a file has now. If none has, it is set aside in the store.
  public func writeRecoveredValues(_ values: [SecretFile: [UInt8]], isKept: ([UInt8]) -> Bool)
    throws(SecretError)
  {
    guard !values.isEmpty else { return }
    try transaction { draft throws(SecretError) in
      let old = StoreContents(reading: Set(values.keys), from: draft)
      if let failure = old.failure { throw failure }
      for (file, value) in values.sorted(by: { $0.key < $1.key }) {
        if let former = old.values[file], former != value, !isKept(former) {
          _ = try draft.setAside(file)
        }
        try draft.replace(file, withRecovered: value)
      }
      try draft.commit()
    }
  }
}
