internal import Diagnostics
internal import FleetModel
internal import Host
internal import SecretStore

/// Compares a request with the store, authority by authority.
struct Planner {
  private typealias Subject = StoreInspection.Subject

  private let request: MintingRequest
  private var nodes: [NodeSecrets]
  private let now: Int
  private let passphrases: Passphrases
  private var store: StoreInspection
  private var items: [MintingPlan.Item] = []
  private let requestReport: Report
  /// Authorities that strict programs refuse, which is said once for each.
  private var lenientAuthorities = Set<Name>()

  init(_ request: MintingRequest, _ folder: SecretFolder, now: Int, _ passphrases: Passphrases) {
    var check = RequestCheck(request)
    nodes = request.nodes.compactMap { check.checked($0) }
    requestReport = check.report
    self.request = request
    self.now = now
    self.passphrases = passphrases
    store = StoreInspection(folder)
  }

  mutating func plan() throws(HostError) -> Checked<MintingPlan> {
    if let clients = try ClientCertificate.all(request.clients, in: store.folder) { nodes.append(clients) }
    for authority in request.authorities { try lookAt(authority) }
    for node in nodes where node.hasHostKey { try lookAtHostKey(of: node) }
    for secret in request.secrets where secret.scope.value == .fleet {
      items.append(
        try DeclaredSecret(secret, of: nil, in: request.fleet).item(
          in: &store, at: secret.name.span, now: now))
    }
    let own = Dictionary(request.secrets.map { ($0.name.value, $0) }) { first, _ in first }
    for node in nodes {
      for name in node.secrets {
        guard let secret = own[name.value] else { continue }
        items.append(
          try DeclaredSecret(secret, of: node.node.value, in: request.fleet).item(
            in: &store, at: name.span, now: now))
      }
    }
    if request.hasReleaseKey {
      try lookAtReleaseKey(.releaseKey)
      let files = try store.folder.releaseFiles()
      for key in files where key.isPrivate && key != .releaseKey { try lookAtReleaseKey(key) }
      // Public halves alone are other people's. A node that gets one which it cannot read refuses every release.
      let own = (files.filter(\.isPrivate) + [.releaseKey]).map(\.publicHalf)
      for half in files where !half.isPrivate && !own.contains(half) {
        guard let bytes = try? store.folder.read(half), let fault = ReleasePublicKey.fault(of: bytes) else {
          continue
        }
        store.addUnreadable(half, fault, Subject())
      }
    }
    if let name = request.furtherReleaseKey { try lookAtReleaseKey(.releaseKey(name)) }
    var report = requestReport
    report.merge(store.report)
    return Checked(MintingPlan(request: request, items: items), report)
  }

  private mutating func add(
    _ subject: MintingPlan.Item.Subject, _ state: MintingPlan.Item.State, _ files: [SecretFile], _ span: Span?
  ) {
    items.append(MintingPlan.Item(subject: subject, state: state, files: files, span: span))
  }

  // MARK: Authorities and certificates

  private mutating func lookAt(_ authority: Authority) throws(HostError) {
    let name = authority.name.value
    let subject = Subject(span: authority.name.span)
    let (key, certificate) = (SecretFile.authorityKey(name), SecretFile.authorityCertificate(name))
    let pair = try store.pair(key, certificate, subject)
    let index = items.count
    var state = MintingPlan.Item.State.unusable
    switch pair {
    case .missing where authority.isOffline:
      store.add(
        CertificateRules.authorityKeyMissing, "the offline CA \(name) has no certificate", subject,
        help: "save it as \(store.folder.path)/\(certificate), or create the CA with --ca-key \(name)=FILE")
    case .publicOnly where authority.isOffline, .both where store.isLocked(key):
      state = try stateOfAuthority(withoutKey: authority, subject)
    case .missing: state = try stateOfAbsent(authority)
    case .privateOnly: state = try stateOfKey(key, authority, subject)
    case .publicOnly:
      store.add(
        CertificateRules.authorityKeyMissing, "\(certificate) exists, but \(key) is missing", subject,
        help: """
          restore \(store.folder.path)/\(key) from a backup; a new CA would invalidate all of its \
          certificates
          """
      )
    case .both: state = try stateOfAuthority(authority, subject)
    case .flawed: break
    }
    if state == .present {
      try lookAtCertificates(of: authority, under: certificate, subject)
    } else {
      try lookAtCertificates(withoutCheckOf: authority)
    }
    // In front of its certificates, which had to be looked at first.
    items.insert(
      MintingPlan.Item(
        subject: .authority(name), state: state, files: [key, certificate], span: authority.name.span),
      at: index)
  }

  /// An authority is made where none is, unless certificates show that there was one.
  private mutating func stateOfAbsent(_ authority: Authority) throws(HostError) -> MintingPlan.Item.State {
    for (node, request) in requests(of: authority) {
      let file = SecretFile.certificate(request.value, of: node.node.value)
      guard try store.folder.state(of: file) != .missing else { continue }
      store.add(
        CertificateRules.authorityKeyMissing,
        "CA \(authority.name.value) is missing, but \(file), a certificate it issued, exists",
        Subject(span: authority.name.span),
        help: """
          restore \(store.folder.path)/authorities from a backup, or delete all certificates issued by this \
          CA
          """
      )
      return .unusable
    }
    return .missing
  }

  private mutating func stateOfAuthority(
    _ authority: Authority, _ subject: Subject
  ) throws(HostError) -> MintingPlan.Item.State {
    let name = authority.name.value
    let (keyFile, file) = (SecretFile.authorityKey(name), SecretFile.authorityCertificate(name))
    guard var keyText = try store.bytes(of: keyFile, subject), let text = try store.bytes(of: file, subject)
    else {
      return .unusable
    }
    defer { wipe(&keyText) }
    do throws(OpenSSLError) {
      let certificate = try X509Certificate(pem: text)
      let findings: [CertificateFinding]
      do throws(KeyLock) {
        let key = try passphrases.open(keyText)
        findings = try Self.findings(certificate, key, authority, now: now)
      } catch {
        // Only what signs needs the passphrase.
        guard error == .locked else {
          addLocked(keyFile, error, subject)
          return .unusable
        }
        findings = try CertificateCheck.findings(certificate, now: now)
        lenientAuthorities.insert(name)
      }
      if findings.contains(where: { $0.rule == CertificateRules.notStrict }) {
        lenientAuthorities.insert(name)
      }
      store.add(findings, of: file, key: keyFile, subject)
      return findings.contains { $0.rule.severity == .error } ? .mismatched : .present
    } catch {
      store.addUnreadable(file, error.message, subject)
      return .unusable
    }
  }

  private mutating func stateOfAuthority(
    withoutKey authority: Authority, _ subject: Subject
  ) throws(HostError) -> MintingPlan.Item.State {
    let name = authority.name.value
    let file = SecretFile.authorityCertificate(name)
    guard let text = try store.bytes(of: file, subject) else { return .unusable }
    lenientAuthorities.insert(name)
    do throws(OpenSSLError) {
      let findings = try CertificateCheck.findings(X509Certificate(pem: text), now: now)
      store.add(findings, of: file, key: .authorityKey(name), subject)
      return findings.contains { $0.rule.severity == .error } ? .mismatched : .present
    } catch {
      store.addUnreadable(file, error.message, subject)
      return .unusable
    }
  }

  private static func findings(
    _ certificate: borrowing X509Certificate, _ key: borrowing PrivateKey, _ authority: Authority, now: Int
  ) throws(KeyLock) -> [CertificateFinding] {
    do throws(OpenSSLError) {
      return try CertificateCheck.findings(certificate, authorityKey: key, authority: authority, now: now)
    } catch {
      throw .damaged(error.message)
    }
  }

  private mutating func addLocked(_ file: SecretFile, _ error: KeyLock, _ subject: Subject) {
    if case .damaged(let reason) = error { return store.addUnreadable(file, reason, subject) }
    store.add(
      CertificateRules.unreadableMaterial, "\(file) \(error.message)", subject, help: KeyLock.help)
  }

  private mutating func lookAtCertificates(
    of authority: Authority, under rootFile: SecretFile, _ subject: Subject
  ) throws(HostError) {
    guard let text = try store.bytes(of: rootFile, subject), let root = try? X509Certificate(pem: text) else {
      return
    }
    for (node, request) in requests(of: authority) {
      let subject = Subject(span: request.span, node: node.node.value)
      let state = try stateOfCertificate(request.value, node.node.value, authority, root, subject)
      add(request, of: node.node.value, state)
    }
  }

  /// Without an authority only presence can be said of its certificates.
  private mutating func lookAtCertificates(withoutCheckOf authority: Authority) throws(HostError) {
    for (node, request) in requests(of: authority) {
      let subject = Subject(span: request.span, node: node.node.value)
      let state = try stateOfFiles(request.value, node.node.value, authority, subject)
      add(request, of: node.node.value, state ?? .present)
    }
  }

  private mutating func add(
    _ request: Sourced<CertificateRequest>, of node: Name, _ state: MintingPlan.Item.State
  ) {
    let (key, certificate) = files(of: request.value, node)
    add(.certificate(request.value, node: node), state, [key, certificate], request.span)
  }

  private func requests(of authority: Authority) -> [(
    node: NodeSecrets, request: Sourced<CertificateRequest>
  )] {
    nodes.flatMap { node in
      node.certificates.filter { $0.authority == authority.name.value }.map { (node, $0) }
    }
  }

  private mutating func stateOfCertificate(
    _ request: CertificateRequest, _ node: Name, _ authority: Authority, _ root: borrowing X509Certificate,
    _ subject: Subject
  ) throws(HostError) -> MintingPlan.Item.State {
    if let state = try stateOfFiles(request, node, authority, subject) { return state }
    let (keyFile, file) = files(of: request, node)
    let isLocked = store.isLocked(keyFile)
    guard var keyText = try isLocked ? [] : store.bytes(of: keyFile, subject),
      let text = try store.bytes(of: file, subject)
    else {
      return .unusable
    }
    defer { wipe(&keyText) }
    let isStrict = !lenientAuthorities.contains(authority.name.value)
    let successor = SecretFile.authority(authority.name.value, generation: .new).certificate
    let isRotated = try store.folder.state(of: successor) != .missing
    var culprit = file
    do throws(OpenSSLError) {
      let certificate = try X509Certificate(pem: text)
      var findings = try CertificateCheck.findings(
        certificate, request: request, root: root, authority: authority, rootIsStrict: isStrict, now: now)
      if !isLocked {
        culprit = keyFile
        let key = try PrivateKey(pem: keyText)
        findings = CertificateCheck.pairFindings(certificate, key: key, kind: authority.key.value) + findings
      }
      if try self.request.renewal.includes(certificate, findings, root: root, isRotated: isRotated) {
        return .due
      }
      store.add(findings, of: file, key: keyFile, subject)
      return findings.contains { $0.rule.severity == .error } ? .mismatched : .present
    } catch {
      store.addUnreadable(culprit, error.message, subject)
      return .unusable
    }
  }

  /// How a certificate stands when its files alone tell; `nil` when both are there.
  private mutating func stateOfFiles(
    _ request: CertificateRequest, _ node: Name, _ authority: Authority, _ subject: Subject
  ) throws(HostError) -> MintingPlan.Item.State? {
    let (key, certificate) = files(of: request, node)
    switch try store.pair(key, certificate, subject) {
    case .missing: return .missing
    case .flawed: return .unusable
    case .privateOnly: return try stateOfKey(key, authority, subject)
    case .publicOnly:
      store.add(
        CertificateRules.halfPair, "\(certificate) exists, but \(key) is missing", subject,
        help: store.removal(of: [certificate]))
      return .mismatched
    case .both: return nil
    }
  }

  private func files(of request: CertificateRequest, _ node: Name) -> (
    key: SecretFile, certificate: SecretFile
  ) {
    (.certificateKey(request, of: node), .certificate(request, of: node))
  }

  /// A key without its certificate: an interrupted run's, which the next one goes on with.
  private mutating func stateOfKey(
    _ file: SecretFile, _ authority: Authority, _ subject: Subject
  ) throws(HostError) -> MintingPlan.Item.State {
    guard var text = try store.bytes(of: file, subject) else { return .unusable }
    defer { wipe(&text) }
    do throws(KeyLock) {
      let key = try open(text, file)
      guard key.isConsistent else {
        store.addUnreadable(file, "its public and private key do not match", subject)
        return .unusable
      }
      store.add(CertificateCheck.kindFindings(key, authority.key.value), of: file, key: file, subject)
      return .incomplete
    } catch {
      if error == .locked { return .incomplete }
      addLocked(file, error, subject)
      return .unusable
    }
  }

  /// Nodes read their keys as they are; a CA's is read here alone.
  private func open(_ text: [UInt8], _ file: SecretFile) throws(KeyLock) -> PrivateKey {
    if file.folder == SecretFile.authorities { return try passphrases.open(text) }
    do throws(OpenSSLError) { return try PrivateKey(pem: text) } catch { throw .damaged(error.message) }
  }

  // MARK: Host keys, release key

  private mutating func lookAtHostKey(of node: NodeSecrets) throws(HostError) {
    let name = node.node.value
    let subject = Subject(span: node.node.span, node: name)
    let (key, half) = (SecretFile.hostKey(of: name), SecretFile.hostPublicKey(of: name))
    let state = try stateOfHalves(key, half, subject) { key, half in
      guard let expected = HostKey.publicFile(of: key, node: name) else { return nil }
      return half.map { HostKey.isSameKey($0, expected) } ?? true
    }
    add(.hostKey(node: name), state, [key, half], node.node.span)
  }

  private mutating func lookAtReleaseKey(_ key: SecretFile) throws(HostError) {
    let half = key.publicHalf
    let state = try stateOfHalves(key, half, Subject()) { key, half in
      guard let expected = try? ReleasePublicKey(ofPrivateKey: key) else { return nil }
      return half.map { ReleasePublicKey(line: $0) == expected } ?? true
    }
    add(.releaseKey, state, [key, half], nil)
  }

  /// A private file and a public one. `fits` says whether the second is of the first, or is to be made
  /// of it; `nil` when the first is no key.
  private mutating func stateOfHalves(
    _ key: SecretFile, _ half: SecretFile, _ subject: Subject, fits: ([UInt8], [UInt8]?) -> Bool?
  ) throws(HostError) -> MintingPlan.Item.State {
    let pair = try store.pair(key, half, subject)
    switch pair {
    case .missing: return .missing
    case .flawed: return .unusable
    case .publicOnly:
      store.add(
        CertificateRules.halfPair, "\(half) exists, but \(key) is missing", subject,
        help: store.removal(of: [key == .releaseKey ? key : half]))
      return .mismatched
    case .both where store.isLocked(key): return .present
    case .privateOnly, .both: break
    }
    guard var text = try store.bytes(of: key, subject) else { return .unusable }
    defer { wipe(&text) }
    let other = pair == .both ? try store.bytes(of: half, subject) : nil
    if pair == .both && other == nil { return .unusable }
    guard let isOne = fits(text, other) else {
      store.addUnreadable(key, "not an unencrypted Ed25519 key of this format", subject)
      return .unusable
    }
    if isOne { return pair == .both ? .present : .incomplete }
    store.add(
      CertificateRules.keyMismatch, "\(half) is not the public key of \(key)", subject,
      help: store.removal(of: [half]))
    return .mismatched
  }
}
