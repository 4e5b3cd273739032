internal import Age
internal import Host

/// What only an encrypted store has.
extension SecretFolder {
  /// The store's current key, for `$IMAGEGEN_STORE_KEY`.
  public func currentKey() throws(SecretError) -> String {
    guard let key = try keyring.keys(of: directory)[StoreKey(in: directory).id] else {
      throw .busy(folder: path)
    }
    return key.secretText
  }

  /// Deletes the plain files that have a sealed one with the same value, once the caller's own keys have opened all of those
  /// from the disk. Returns their number.
  public func removePlainCopies() throws(SecretError) -> Int {
    let names = Set(try SecretError.onHost { () throws(HostError) in try directory.list() })
    let doubled = names.compactMap { SecretFile($0) }.filter { $0.isShared && names.contains($0.sealedPath) }
    guard !doubled.isEmpty, (try? unlock()) != nil else { return 0 }
    return try transaction { draft throws(SecretError) in
      var copies: [SecretFile] = []
      for file in doubled.sorted() where try read(file) == (try? directory.read(file.path))?.bytes {
        copies.append(file)
      }
      try SecretError.onHost { () throws(HostError) in
        for file in copies { try draft.directory.remove(file.path) }
      }
      try draft.commit()
      return copies.count
    }
  }

  /// Lets git take the store. Returns the `.gitignore` files that had to change.
  public func admitToGit() throws(SecretError) -> [String] {
    try SecretError.onHost { () throws(HostError) in try StoreInGit(directory).admit() }
  }

  /// Whether a rule of git keeps it out of its repository.
  public var isIgnoredByGit: Bool { StoreInGit(directory).isIgnored }

  /// Moves a store that nobody can open to `other`, and leaves a plain one with its public files.
  public func abandon(to other: String) throws(SecretError) {
    try SecretError.onHost { () throws(HostError) in
      let fresh = draft.directory
      try StoreInGit(fresh).ignoreContent()
      for name in try files().filter({ !$0.isShared }).map(\.path) + [HostKeyPins.name, BMCKeys.name] {
        if let content = try directory.read(name) {
          try fresh.write(content.bytes, as: name, mode: content.mode & 0o644)
        }
      }
      try HostFile.rename(path, to: other)
      try fresh.commit()
    }
  }
}
