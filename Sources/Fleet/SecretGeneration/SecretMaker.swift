internal import FleetModel
internal import Host
internal import SecretStore

/// Why a piece of secret material was not made.
enum MintingFailure: Error {
  case openSSL(OpenSSLError)
  case store(SecretError)
  case host(HostError)
  /// The new certificate did not pass its own check.
  case selfCheck(String)

  /// The reason for a finding. A failure of the host is thrown: it ends the run.
  func reason() throws(HostError) -> String {
    switch self {
    case .host(let error): throw error
    case .store(let error): error.message
    case .openSSL(let error): error.message
    case .selfCheck(let text): text
    }
  }

  /// Runs something of libcrypto's.
  static func openSSL<Value: ~Copyable>(
    _ body: () throws(OpenSSLError) -> Value
  ) throws(MintingFailure) -> Value {
    do throws(OpenSSLError) { return try body() } catch { throw .openSSL(error) }
  }

  /// Runs something of the store's.
  static func store<Value>(_ body: () throws(SecretError) -> Value) throws(MintingFailure) -> Value {
    do throws(SecretError) {
      return try body()
    } catch {
      if case .host(let error) = error { throw .host(error) }
      throw .store(error)
    }
  }

  /// Takes random bytes of the system.
  static func random(_ count: Int) throws(MintingFailure) -> [UInt8] {
    do throws(HostError) { return try HostRandom.bytes(count) } catch { throw .host(error) }
  }
}

/// Makes one piece of secret material at a time, its private half first.
struct SecretMaker {
  private static let day = 86_400
  /// Certificates are valid from an hour before, for nodes whose clocks are late.
  private static let backdating = 3600
  /// The last second of the year 9999, the latest that a certificate can say.
  private static let lastSecond = 253_402_300_799

  private let folder: SecretFolder
  /// Seconds since 1970.
  private let now: Int
  private let passphrases: Passphrases

  init(_ folder: SecretFolder, now: Int, _ passphrases: Passphrases) {
    self.folder = folder
    self.passphrases = passphrases
    self.now = max(Self.backdating, min(now, Self.lastSecond))
  }

  /// The first second of a new certificate.
  var start: Int { now - Self.backdating }

  /// The last second of a certificate that lives for some days from now.
  func end(ofDays days: Int) -> Int {
    let (seconds, overflows) = max(1, days).multipliedReportingOverflow(by: Self.day)
    return overflows || seconds > Self.lastSecond - now ? Self.lastSecond : now + seconds
  }

  /// Makes an authority's certificate, and its key unless an earlier run did.
  func makeAuthority(_ authority: Authority, fleet: Name, named name: String, as files: SecretFile.Pair)
    throws(MintingFailure)
  {
    let key = try takeOrMakeKey(files.key, authority.key.value)
    let contents = X509Certificate.Contents(
      organization: fleet.description, commonName: name, isAuthority: true, usages: [],
      names: [], addresses: [], validity: start...end(ofDays: authority.days.value), serial: try serial())
    let text = try MintingFailure.openSSL { () throws(OpenSSLError) in
      try X509Certificate.selfSigned(contents, key: key).pem()
    }
    // Read again: what is checked are the bytes that are written.
    let findings = try MintingFailure.openSSL { () throws(OpenSSLError) in
      try CertificateCheck.rootFindings(X509Certificate(pem: text), key)
    }
    if let finding = findings.first { throw .selfCheck("the new certificate \(finding.message)") }
    try add(text, files.certificate)
  }

  /// Makes a node's certificate, and its key unless an earlier run did. An authority that was made
  /// elsewhere may be one that strict programs refuse: then the new certificate's check is lenient too.
  func makeCertificate(
    _ request: CertificateRequest, of node: Name, kind: Authority.Key, validity: ClosedRange<Int>,
    root: borrowing X509Certificate, rootKey: borrowing PrivateKey, rootIsStrict: Bool, renews: Bool,
    keepsKey: Bool
  ) throws(MintingFailure) {
    let (keyFile, file) = (
      SecretFile.certificateKey(request, of: node), SecretFile.certificate(request, of: node)
    )
    // The certificate first: a key alone is what the next run goes on with.
    for old in keepsKey ? [] : [file, keyFile] {
      try MintingFailure.store { () throws(SecretError) in try folder.remove(old) }
    }
    let key = try takeOrMakeKey(keyFile, kind)
    let contents = X509Certificate.Contents(
      organization: nil, commonName: Self.commonName(of: request, node), isAuthority: false,
      usages: request.usages, names: request.names, addresses: request.addresses, validity: validity,
      serial: try serial())
    let text = try MintingFailure.openSSL { () throws(OpenSSLError) in
      try X509Certificate.signed(contents, key: key, by: root, with: rootKey).pem() + root.sentAlong()
    }
    let certificate = try MintingFailure.openSSL { () throws(OpenSSLError) in try X509Certificate(pem: text) }
    if let reason = CertificateCheck.refusal(
      certificate, request, root: root, moment: validity.upperBound - 1, strict: rootIsStrict)
    {
      throw .selfCheck("the new certificate failed its check: \(reason)")
    }
    guard renews else { return try add(text, file) }
    try MintingFailure.store { () throws(SecretError) in try folder.replace(file, with: text) }
  }

  /// Makes an ssh host key, or the public half of one that is there.
  func makeHostKey(of node: Name, isThere: Bool) throws(MintingFailure) {
    let (key, half) = (SecretFile.hostKey(of: node), SecretFile.hostPublicKey(of: node))
    if isThere {
      var text = try MintingFailure.store { () throws(SecretError) in try folder.read(key) }
      defer { wipe(&text) }
      guard let line = HostKey.publicFile(of: text, node: node) else { throw .store(.missing(key)) }
      return try add(line, half)
    }
    let check = try MintingFailure.random(4)
    var files = try MintingFailure.openSSL { () throws(OpenSSLError) in
      try HostKey.make(for: node, check: check)
    }
    defer { wipe(&files.privateKey) }
    try add(files.privateKey, key)
    try add(files.publicKey, half)
  }

  /// Makes a key that signs bundles, or the public half of one that is there.
  func makeReleaseKey(_ file: SecretFile) throws(MintingFailure) {
    let key = try takeOrMakeKey(file, .ed25519)
    let half = try MintingFailure.openSSL { () throws(OpenSSLError) in try ReleasePublicKey(of: key) }
    try add(half.line, file.publicHalf)
  }

  private func takeOrMakeKey(_ file: SecretFile, _ kind: Authority.Key) throws(MintingFailure) -> PrivateKey {
    let state: SecretFolder.State
    do throws(HostError) { state = try folder.state(of: file) } catch { throw .host(error) }
    if state != .missing {
      var text = try MintingFailure.store { () throws(SecretError) in try folder.read(file) }
      defer { wipe(&text) }
      guard file.folder == SecretFile.authorities else {
        return try MintingFailure.openSSL { () throws(OpenSSLError) in try PrivateKey(pem: text) }
      }
      do throws(KeyLock) {
        return try passphrases.open(text, askingFor: "\(folder.path)/\(file)")
      } catch {
        throw .selfCheck("\(file) \(error.message)")
      }
    }
    let key = try MintingFailure.openSSL { () throws(OpenSSLError) in try PrivateKey(making: kind) }
    var text = try MintingFailure.openSSL { () throws(OpenSSLError) in try key.pem() }
    defer { wipe(&text) }
    try add(text, file)
    return key
  }

  private func add(_ bytes: [UInt8], _ file: SecretFile) throws(MintingFailure) {
    try MintingFailure.store { () throws(SecretError) in try folder.add(bytes, as: file) }
  }

  /// 127 random bits with the highest set: positive, and never shorter than RFC 5280 4.1.2.2 and the
  /// CA/Browser Forum ask (64 bits).
  private func serial() throws(MintingFailure) -> [UInt8] {
    var bytes = try MintingFailure.random(16)
    bytes[0] = bytes[0] & 0x7f | 0x40
    return bytes
  }

  /// The first name that fits a common name's 64 characters (RFC 5280, appendix A.1), else the node's.
  private static func commonName(of request: CertificateRequest, _ node: Name) -> String {
    request.names.first { $0.utf8.count <= 64 } ?? node.description
  }
}
