internal import Host

/// `.inventory` of a plain store: what this copy has had. It tells a file that an operator has deleted, to get another value,
/// from one that a stale copy has never seen.
extension SecretFolder {
  private static let inventoryFile = ".inventory"

  /// The files that `noteInInventory` has noted. Of an encrypted store, git knows which ones were deleted here.
  public func inventory() throws(SecretError) -> Set<SecretFile> {
    guard !isSealed else { return UncommittedFiles(of: self).gone }
    let content = try SecretError.onHost { () throws(HostError) in try directory.read(Self.inventoryFile) }
    return Set(KeyText.lines(content?.bytes ?? []).compactMap { SecretFile($0[0]) })
  }

  /// Notes files that the store has now.
  public func noteInInventory(_ files: Set<SecretFile>) throws(SecretError) {
    guard !isSealed else { return }
    let known = try inventory()
    guard !files.isSubset(of: known) else { return }
    let text = known.union(files).sorted().map { $0.path + "\n" }.joined()
    try SecretError.onHost { () throws(HostError) in
      try directory.write(Array(text.utf8), as: Self.inventoryFile, mode: 0o600)
    }
  }
}
