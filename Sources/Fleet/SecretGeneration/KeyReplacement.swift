public import FleetModel
internal import Host
public import SecretStore

/// Puts new keys in place of those that a store has. In each, the old private key goes last, so that a run which was cut off
/// still finds something to replace.
public struct KeyReplacement {
  private let draft: SecretFolder
  private let maker: SecretMaker

  public init(in draft: SecretFolder, now: Int) {
    (self.draft, maker) = (draft, SecretMaker(draft, now: now, Passphrases()))
  }

  /// The former key stays, as the nodes still trust only that. Minting then makes the new one.
  public func retireReleaseKey() throws(SecretError) {
    guard let half = ReleasePublicKey(of: .releaseKey, in: draft) else {
      throw .flawed(.releaseKey, .damaged)
    }
    let former: SecretFile = .formerReleaseKey(half.identifier)
    try draft.replace(former.publicHalf, with: half.line)
    try draft.copy(.releaseKey, to: former)
    for file in [SecretFile.releasePublicKey, .releaseKey] { try draft.remove(file) }
  }

  /// Minting then issues the certificate.
  public func replaceKey(of pair: SecretFile.Pair, under authority: Authority) throws(SecretError) {
    var text: [UInt8]
    do throws(OpenSSLError) { text = try PrivateKey(making: authority.key.value).pem() } catch {
      throw Self.failure(pair.key, error.message)
    }
    defer { wipe(&text) }
    try draft.remove(pair.certificate)
    try draft.replace(pair.key, with: text)
  }

  public func replaceHostKey(of node: Name) throws(SecretError) {
    for file in [SecretFile.hostPublicKey(of: node), .hostKey(of: node)] { try draft.remove(file) }
    do throws(MintingFailure) { try maker.makeHostKey(of: node, isThere: false) } catch {
      let failure: MintingFailure = error
      throw Self.failure(
        .hostKey(of: node), try SecretError.onHost { () throws(HostError) in try failure.reason() })
    }
  }

  private static func failure(_ file: SecretFile, _ reason: String) -> SecretError {
    .refused("cannot create \(file): \(reason)", help: "fix the cause, then run the command again")
  }
}
