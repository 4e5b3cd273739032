public import Host

/// Changes of a store. Whoever makes them holds its lock.
extension SecretFolder {
  /// Adds a file; `taken` if there is one of that name. Needs no key.
  public func add(_ bytes: [UInt8], as file: SecretFile) throws(SecretError) {
    let isTaken = try SecretError.onHost { () throws(HostError) in
      try [directory.status(file.path), directory.status(file.sealedPath)].contains { $0 != nil }
    }
    guard !isTaken else { throw .taken(file) }
    try write(bytes, as: file)
  }

  /// Replaces or adds a file. One that has this value already stays, so that git sees no change.
  public func replace(_ file: SecretFile, with bytes: [UInt8]) throws(SecretError) {
    if (try? read(file)) != bytes { try write(bytes, as: file) }
  }

  /// Gives a value a second name. It stays as old as it is, which tells who could read it.
  public func copy(_ file: SecretFile, to other: SecretFile) throws(SecretError) {
    let bytes = try read(file)
    guard (try? read(other)) != bytes else { return }
    guard case .sealed(let sealed)? = try? stored(file) else { return try write(bytes, as: other) }
    try write(bytes, as: other, origin: sealed.label?.origin)
  }

  /// Copies a value that is about to be replaced to `replaced-TIME.NAME`, and returns that file.
  public func setAside(_ file: SecretFile) throws(SecretError) -> SecretFile {
    var time = HostClock.secondsSince1970
    while true {
      let kept = SecretFile(folder: file.folder, name: "replaced-\(time).\(file.name)")
      time += 1
      if case .present? = try? state(of: kept) { continue }
      try copy(file, to: kept)
      return kept
    }
  }

  /// Removes a file.
  public func remove(_ file: SecretFile) throws(SecretError) {
    try SecretError.onHost { () throws(HostError) in
      for name in [file.path, file.sealedPath] { try directory.remove(name) }
    }
  }

  /// - Parameter origin: That of a value which the store has had before.
  func write(_ bytes: [UInt8], as file: SecretFile, origin: SealedFile.Origin? = nil) throws(SecretError) {
    let key = file.isShared && isSealed ? try StoreKey(in: directory) : nil
    try SecretError.onHost { () throws(HostError) in
      guard let key else { return try directory.write(bytes, as: file.path, mode: file.mode) }
      try directory.write(SealedFile.seal(bytes, as: file, for: key, origin: origin), as: file.sealedPath)
    }
  }

  /// Locks the store and lends it to `work`, whose changes stay in memory until it calls `commit`.
  ///
  /// - Parameter patience: How long to wait for another run, in seconds.
  public func transaction<Value>(
    patience: Int = 60, _ work: (SecretFolder) throws(SecretError) -> Value
  ) throws(SecretError) -> Value {
    try locked(patience: patience) { () throws(SecretError) in try work(draft) }
  }

  /// The store, for changes that are only tried: they stay in memory.
  public var draft: SecretFolder {
    var draft = self
    draft.directory.begin()
    return draft
  }

  /// Lets a draft read a private file that is never written.
  public func lend(_ bytes: [UInt8], as file: SecretFile) { directory.lend(bytes, as: file.path) }

  /// Differs after any change of a file, so a draft can be made without the lock.
  public var revision: [FileStatus] {
    (((try? directory.list()) ?? []) + [StoreKey.file]).compactMap { try? HostFile.status(path + "/" + $0) }
  }

  /// Whether `commit` would write anything.
  public var hasChanges: Bool { directory.hasChanges }

  /// Writes the changes of a transaction: all of them, or on a full disk none.
  public func commit() throws(SecretError) {
    guard hasChanges else { return }
    try SecretError.onHost { () throws(HostError) in
      if !isSealed { try StoreInGit(directory).ignore() }
      try directory.commit()
    }
  }

  /// Makes the folder, mode 0700, and does the work while no other run writes to it.
  ///
  /// - Parameter patience: How long to wait for another run, in seconds.
  public func locked<Value>(
    patience: Int = 0, _ work: () throws(SecretError) -> Value
  ) throws(SecretError) -> Value {
    let foreign = try SecretError.onHost { () throws(HostError) in
      try OwnWork.objection(toAddingSecrets: path)
    }
    if let foreign { throw .foreign(foreign) }
    let folder = try SecretError.onHost { () throws(HostError) in
      try HostFile.makeDirectories(path, mode: 0o700)
      return try HostFolder(path)
    }
    let refused = { (refusal: HostLock.Refusal) -> SecretError in
      if case .host(let error) = refusal { .host(error) } else { .busy(folder: path) }
    }
    return try HostLock.hold(".lock", in: folder, seconds: patience, refused: refused, work)
  }
}
