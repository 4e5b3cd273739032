public import Diagnostics
public import FleetModel
public import Host
public import SecretStore

/// Replaces a CA in steps, between which nodes with the files of one step and of the next trust each other.
///
/// Both CAs keep files of their own, `CA.old.*` and `CA.new.*`, and each step derives `CA.key` and `CA.crt` from them. So
/// an interrupted step can be repeated, and a step that came too early can be undone.
public struct AuthorityRotation {
  private let authority: Authority
  private let fleet: Name
  private let folder: SecretFolder
  private let now: Int
  private let active: SecretFile.Pair
  private let old: SecretFile.Pair
  private let new: SecretFile.Pair

  /// - Parameter now: Seconds since 1970.
  public init(_ authority: Authority, fleet: Name, in folder: SecretFolder, now: Int) {
    (self.authority, self.fleet, self.folder, self.now) = (authority, fleet, folder, now)
    active = (.authorityKey(authority.name.value), .authorityCertificate(authority.name.value))
    old = SecretFile.authority(authority.name.value, generation: .old)
    new = SecretFile.authority(authority.name.value, generation: .new)
  }

  /// Writes the CA's files as a step has them. The certificates that it signs are due for renewal afterwards.
  public func advance(to step: RotationStep) throws(HostError) -> Report {
    do throws(MintingFailure) { return try write(step) } catch {
      return refusal(try error.reason(), help: "run `\(imagegen: .secrets, fleet)`, and fix what it reports")
    }
  }

  /// Whether imagegen can create the CA's successor. Without a key, one that is encrypted is not noticed.
  public var createsSuccessor: Bool {
    let count: Int? = try? X509Certificate(pem: read(active.certificate)).chain().count
    return !authority.isOffline && count == 1 && (try? isForeign()) != true
  }

  private func write(_ step: RotationStep) throws(MintingFailure) -> Report {
    if step == .trust {
      if try exists(new.certificate), try read(new.certificate) == read(active.certificate) { try archive() }
      if authority.isOffline, try !exists(new.certificate) {
        return refusal(
          "its key is offline, so imagegen does not create its successor",
          help:
            "save the certificate of the new CA as \(folder.path)/\(new.certificate), then run the command again"
        )
      }
      if try !exists(new.certificate), try isForeign() {
        return refusal(
          "its key is encrypted or another CA issued it, so imagegen does not create its successor",
          help:
            "save the new CA as \(folder.path)/\(new.key) and \(new.certificate.name), then run the command again"
        )
      }
      try begin()
    } else if try [exists(old.certificate), exists(new.certificate)].contains(false) {
      return refusal(
        "the rotation has not begun",
        help: "run `\(imagegen: .secrets, fleet, "--rotate", authority.name.value, "--step", "trust")` first")
    }
    let pairs = step == .trust ? [old, new] : step == .sign ? [new, old] : [new]
    var trusted: [UInt8] = []
    for pair in pairs {
      if let last = trusted.last, last != 10 { trusted.append(10) }
      trusted += try read(pair.certificate)
    }
    try copy(pairs[0].key, to: active.key)
    try MintingFailure.store { () throws(SecretError) in try folder.replace(active.certificate, with: trusted)
    }
    return Report()
  }

  /// Gives both CAs their own files. A certificate is written after its key, so it shows that the pair is complete.
  private func begin() throws(MintingFailure) {
    if try !exists(old.certificate) {
      try copy(active.key, to: old.key)
      try copy(active.certificate, to: old.certificate)
    }
    if try !exists(new.certificate) {
      // Some programs look an issuer up by its name alone.
      let name = "\(authority.name.value.description.prefix(50)) \(now)"
      try SecretMaker(folder, now: now, Passphrases()).makeAuthority(
        authority, fleet: fleet, named: name, as: new)
    }
    let text = try read(new.certificate)
    guard try exists(new.key) || authority.isOffline, (try? CertificateFacts(pem: text))?.isAuthority == true
    else {
      throw .selfCheck("\(new.certificate) must be a CA certificate, and \(new.key) its private key")
    }
  }

  /// Clears away a finished rotation. The key of the retired CA is kept under another name.
  private func archive() throws(MintingFailure) {
    if try exists(old.certificate) {
      let kept = SecretFile.authority(authority.name.value, generation: .retired(at: now))
      try copy(old.key, to: kept.key)
      try copy(old.certificate, to: kept.certificate)
    }
    for file in [old.certificate, old.key, new.key, new.certificate] where try exists(file) {
      try MintingFailure.store { () throws(SecretError) in try folder.remove(file) }
    }
  }

  /// Whether a self-signed CA with a plain key would be less than the operator has now.
  private func isForeign() throws(MintingFailure) -> Bool {
    let text = try read(active.certificate)
    var key = try read(active.key)
    defer { wipe(&key) }
    do throws(KeyLock) { _ = try Passphrases().open(key) } catch { return true }
    return try MintingFailure.openSSL { () throws(OpenSSLError) in
      try X509Certificate(pem: text).chain().count > 1
    }
  }

  private func exists(_ file: SecretFile) throws(MintingFailure) -> Bool {
    do throws(HostError) { return try folder.state(of: file) != .missing } catch { throw .host(error) }
  }

  private func read(_ file: SecretFile) throws(MintingFailure) -> [UInt8] {
    try MintingFailure.store { () throws(SecretError) in try folder.read(file) }
  }

  private func copy(_ file: SecretFile, to other: SecretFile) throws(MintingFailure) {
    guard !(authority.isOffline && file.isPrivate) else { return }
    try MintingFailure.store { () throws(SecretError) in try folder.copy(file, to: other) }
  }

  private func refusal(_ reason: String, help: String) -> Report {
    Report(
      Diagnostic(
        CertificateRules.mintingFailed, "cannot rotate CA \(authority.name.value): \(reason)",
        at: authority.name.span, help: help))
  }
}
