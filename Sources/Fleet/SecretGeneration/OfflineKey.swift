public import FleetModel
internal import Host
public import SecretStore

/// The key of an offline CA, which an operator has brought for one run. It never enters the store.
public struct OfflineKey: Sendable {
  private let authority: Name
  private let bytes: [UInt8]
  /// Where a new key has to be written.
  private let newPath: String?

  /// Reads the file; for a CA that does not exist yet, a missing file gets a new key.
  public init(of authority: Authority, at path: String, for store: SecretFolder) throws(SecretError) {
    let name = authority.name.value
    guard !KeyText.hasPrivateKey(Array(path.utf8)) else {
      throw .refused("--ca-key takes a file, not the key itself", help: "name the file, or a pipe")
    }
    let isNew = try SecretError.onHost { () throws(HostError) in
      try store.state(of: .authorityCertificate(name)) == .missing ? try HostFile.status(path) == nil : false
    }
    self.authority = name
    newPath = isNew ? path : nil
    guard isNew else {
      bytes = try SecretError.onHost { () throws(HostError) in
        try KeyText.read(path, namedBy: "--ca-key", limit: SecretFolder.limit)
      }
      return
    }
    do throws(OpenSSLError) { bytes = try PrivateKey(making: authority.key.value).pem() } catch {
      throw .refused(error.message, help: "create \(path) with `openssl genpkey`")
    }
  }

  /// Lets a draft sign with it.
  public func lend(to draft: SecretFolder, _ passphrases: Passphrases) throws(SecretError) {
    let key: PrivateKey
    do throws(KeyLock) { key = try passphrases.open(bytes, askingFor: "the key of CA \(authority)") } catch {
      throw .refused("the key for CA \(authority) \(error.message)", help: KeyLock.help)
    }
    let certificate = SecretFile.authorityCertificate(authority)
    if (try? X509Certificate(pem: draft.read(certificate)).certifies(key)) == false {
      throw .refused(
        "the key of --ca-key is not that of \(draft.path(of: certificate))",
        help: "name the key of the CA that signs: in a rotation, the new one from the step `sign` on")
    }
    draft.lend(bytes, as: .authorityKey(authority))
  }

  /// Writes a new key, and returns where.
  public func saveIfNew() throws(SecretError) -> String? {
    guard let newPath else { return nil }
    try SecretError.onHost { () throws(HostError) in try HostFile.write(bytes, to: newPath, mode: 0o600) }
    return newPath
  }
}
