internal import Diagnostics
internal import FleetModel
internal import Host
internal import SecretStore

/// Makes what a plan lacks, authority by authority.
struct Minter {
  private let folder: SecretFolder
  private let maker: SecretMaker
  private let passphrases: Passphrases
  private(set) var report = Report()
  private(set) var made: [MintingPlan.Item] = []

  init(_ folder: SecretFolder, now: Int, _ passphrases: Passphrases) {
    self.folder = folder
    self.passphrases = passphrases
    maker = SecretMaker(folder, now: now, passphrases)
  }

  mutating func mint(_ plan: MintingPlan) throws(HostError) {
    // Each authority comes with its certificates right behind it.
    let groups = Dictionary(grouping: plan.items.filter(\.isMintable)) { item -> Name? in
      if case .certificate(let request, _) = item.subject { request.authority } else { nil }
    }
    for authority in plan.request.authorities {
      let name = authority.name.value
      guard let own = plan.items.first(where: { $0.subject == .authority(name) }) else { continue }
      try mint(own, authority, groups[name] ?? [], for: plan.request)
    }
    let declared = Dictionary(plan.request.secrets.map { ($0.name.value, $0) }) { first, _ in first }
    let (maker, folder) = (maker, folder)
    let deleted: Set<SecretFile> = (try? folder.inventory()) ?? []
    for item in plan.items where item.isMintable {
      try attempt(item) { () throws(MintingFailure) in
        switch item.subject {
        case .authority, .certificate: return false
        case .hostKey(let node): try maker.makeHostKey(of: node, isThere: item.state == .incomplete)
        case .releaseKey:
          guard let key = item.files.first else { return false }
          try maker.makeReleaseKey(key)
        case .secret(let name, let node):
          guard let declaration = declared[name] else { return false }
          let secret = DeclaredSecret(declaration, of: node, in: plan.request.fleet)
          try MintingFailure.store { () throws(SecretError) in
            try secret.regenerate(in: folder, isFirst: !deleted.contains(secret.file))
          }
        }
        return true
      }
    }
  }

  private mutating func mint(
    _ own: MintingPlan.Item, _ authority: Authority, _ leaves: [MintingPlan.Item], for request: MintingRequest
  ) throws(HostError) {
    guard own.isMintable || own.state == .present else { return }
    if own.isMintable {
      let (maker, count) = (maker, made.count)
      try attempt(own) { () throws(MintingFailure) in
        let name = authority.name.value
        try maker.makeAuthority(
          authority, fleet: request.fleet, named: name.description,
          as: (.authorityKey(name), .authorityCertificate(name)))
        return true
      }
      if made.count == count { return }
    }
    if !leaves.isEmpty { try mint(leaves, of: authority, keepsKeys: request.renewal != .withNewKeys) }
  }

  private mutating func mint(_ leaves: [MintingPlan.Item], of authority: Authority, keepsKeys: Bool)
    throws(HostError)
  {
    let name = authority.name.value
    let failure = "cannot create \(leaves.count) certificate\(leaves.count == 1 ? "" : "s")"
    var text: [UInt8]
    let rootText: [UInt8]
    do throws(SecretError) {
      (text, rootText) = (try folder.read(.authorityKey(name)), try folder.read(.authorityCertificate(name)))
    } catch {
      if case .host(let error) = error { throw error }
      let isOffline = authority.isOffline && error == .missing(.authorityKey(name))
      return report.add(
        Diagnostic(
          CertificateRules.mintingFailed,
          "\(failure): \(isOffline ? "the key of CA \(name) is offline" : error.message)",
          at: authority.name.span, help: isOffline ? "bring it with --ca-key \(name)=FILE" : error.help))
    }
    defer { wipe(&text) }
    guard let root = try? X509Certificate(pem: rootText), let times = try? root.lifetime() else { return }
    let key: PrivateKey
    do throws(KeyLock) {
      key = try passphrases.open(text, askingFor: "\(folder.path)/\(SecretFile.authorityKey(name))")
    } catch {
      report.add(
        Diagnostic(
          CertificateRules.mintingFailed,
          "\(failure): \(SecretFile.authorityKey(name)) \(error.message)", at: authority.name.span,
          help: KeyLock.help))
      return
    }
    let isStrict = (try? CertificateCheck.refusal(ofSignaturesBy: root, key, isStrict: true)) == nil
    let validity = validity(of: authority, times)
    let (maker, kind) = (maker, authority.key.value)
    for item in leaves {
      guard case .certificate(let request, let node) = item.subject else { continue }
      let failure: MintingFailure?
      do throws(MintingFailure) {
        try maker.makeCertificate(
          request, of: node, kind: kind, validity: validity, root: root, rootKey: key,
          rootIsStrict: isStrict, renews: item.state == .due, keepsKey: keepsKeys)
        failure = nil
      } catch {
        failure = error
      }
      try record(item, failure)
    }
  }

  /// From an hour ago for the authority's leaf days, but not beyond the authority's own time.
  private mutating func validity(
    of authority: Authority, _ times: (notBefore: Int, notAfter: Int)
  ) -> ClosedRange<Int> {
    let wish = maker.end(ofDays: authority.leafDays.value)
    if wish > times.notAfter {
      report.add(
        Diagnostic(
          CertificateRules.endsBeforeLeaf,
          """
          CA \(authority.name.value) expires in less than its leaf-days (\(authority.leafDays.value)), and the \
          certificates it signs expire with it
          """,
          at: authority.name.span, help: "set the CA's days higher than its leaf-days"))
    }
    let start = max(maker.start, times.notBefore)
    return start...max(start, min(wish, times.notAfter))
  }

  /// Makes one piece; `make` says whether there was one to make.
  private mutating func attempt(
    _ item: MintingPlan.Item, _ make: () throws(MintingFailure) -> Bool
  ) throws(HostError) {
    let failure: MintingFailure?
    do throws(MintingFailure) {
      guard try make() else { return }
      failure = nil
    } catch {
      failure = error
    }
    try record(item, failure)
  }

  /// Notes what became of a piece. A failure of the host ends the run, any other is a finding.
  private mutating func record(_ item: MintingPlan.Item, _ failure: MintingFailure?) throws(HostError) {
    guard let reason = try failure?.reason() else { return made.append(item) }
    let names = item.files.map(\.path).joined(separator: " and ")
    report.add(
      Diagnostic(
        CertificateRules.mintingFailed, "cannot create \(names): \(reason)", at: item.span,
        help: "fix the cause and run `\(imagegen: .secrets)` again", node: item.node?.description))
  }
}
