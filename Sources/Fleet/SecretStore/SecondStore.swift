internal import Host

/// `.second-store` marks a store that exists beside the fleet's own, as for staging or a test.
extension SecretFolder {
  static let secondStoreFile: String = ".second-store"

  public func isSecond() throws(SecretError) -> Bool {
    try SecretError.onHost { () throws(HostError) in try directory.read(Self.secondStoreFile) } != nil
  }

  public func markAsSecond() throws(SecretError) {
    try SecretError.onHost { () throws(HostError) in
      try directory.write(Array("imagegen.second-store/1\n".utf8), as: Self.secondStoreFile, mode: 0o644)
    }
  }
}
