internal import Diagnostics
internal import FleetModel

/// Something a certificate or key is wrong in.
struct CertificateFinding {
  /// What mends it.
  enum Remedy: Equatable {
    /// The certificate is minted anew, its key may stay.
    case renewCertificate
    /// The same, and without being asked: names that lead to no other machine give the key no new power.
    case addLoopback
    /// Neither half is of use.
    case renewBoth
    /// Nothing a run of the tool could do.
    case none(help: String)
  }

  var rule: Rule
  /// What follows the file's name: "has no name node01".
  var message: String
  var remedy: Remedy

  var isExpiry: Bool { rule == CertificateRules.expired || rule == CertificateRules.expiresSoon }
}

/// Holds what is in the store against what is asked for. Pure: bytes, a request and a time.
enum CertificateCheck {
  private static let day = 86_400

  /// What is wrong with a node's certificate in itself.
  static func findings(
    _ certificate: borrowing X509Certificate, request: CertificateRequest,
    root: borrowing X509Certificate, authority: Authority, rootIsStrict: Bool, now: Int
  ) throws(OpenSSLError) -> [CertificateFinding] {
    var findings = timeFindings(try certificate.times(), now: now)
    findings += identityFindings(certificate, request)
    findings += usageFindings(certificate, request)
    // A moment at which both are valid: dates have findings of their own.
    let moment = min(try certificate.times().notAfter, try root.lifetime().notAfter) - 1
    let chain = chainFindings(certificate, request, root: root, authority: authority, moment: moment)
    findings += chain
    // An authority that strict programs refuse has that finding itself; its certificates repeat none.
    if chain.isEmpty && rootIsStrict {
      findings += strictFindings(certificate.refusal(under: root, at: moment, strict: true))
    }
    return findings
  }

  /// What is wrong with an authority's certificate and key.
  static func findings(
    _ certificate: borrowing X509Certificate, authorityKey key: borrowing PrivateKey, authority: Authority,
    now: Int
  ) throws(OpenSSLError) -> [CertificateFinding] {
    if !certificate.certifies(key), certificate.isFollowedByOne(for: key) {
      return [
        CertificateFinding(
          rule: CertificateRules.keyMismatch,
          message: "does not begin with the certificate of its private key",
          remedy: .none(
            help: "move that certificate to the start of the file, before those of the CAs above it"))
      ]
    }
    var findings = pairFindings(certificate, key: key, kind: authority.key.value)
    findings += try authorityTimeFindings(certificate, now: now)
    // With another authority's key there is nothing to try it with.
    if certificate.certifies(key) { findings += try rootFindings(certificate, key) }
    return findings
  }

  /// What is wrong with an authority's certificate, while its key is locked.
  static func findings(
    _ certificate: borrowing X509Certificate, now: Int
  ) throws(OpenSSLError) -> [CertificateFinding] {
    try authorityTimeFindings(certificate, now: now) + validityFindings(certificate)
  }

  /// What is wrong with an authority's certificate in itself; `key` is its own.
  static func rootFindings(
    _ certificate: borrowing X509Certificate, _ key: borrowing PrivateKey
  ) throws(OpenSSLError) -> [CertificateFinding] {
    let findings = try validityFindings(certificate)
    guard findings.isEmpty else { return findings }
    if let reason = try refusal(ofSignaturesBy: certificate, key, isStrict: false) {
      return [
        CertificateFinding(
          rule: CertificateRules.noAuthority, message: "cannot sign valid certificates: \(reason)",
          remedy: remedy(for: try certificate.chain()))
      ]
    }
    return strictFindings(try refusal(ofSignaturesBy: certificate, key, isStrict: true))
  }

  private static func validityFindings(
    _ certificate: borrowing X509Certificate
  ) throws(OpenSSLError) -> [CertificateFinding] {
    let finding = { (message: String, remedy: CertificateFinding.Remedy) in
      [CertificateFinding(rule: CertificateRules.noAuthority, message: message, remedy: remedy)]
    }
    if !certificate.isAuthority { return finding("is not a CA certificate", .renewCertificate) }
    let chain = try certificate.chain()
    if let last = chain.last, !last.isRoot {
      return finding(
        "does not contain the certificate of \(last.issuer), the CA that signed \(last.name)",
        .none(help: "append the certificates of all CAs above it, up to the self-signed root"))
    }
    let moment = try certificate.lifetime().notAfter - 1
    if let reason = certificate.refusal(under: certificate, at: moment, strict: false) {
      return finding("is not valid: \(reason)", remedy(for: chain))
    }
    return []
  }

  /// Nobody is told to replace a certificate that another CA issued by a self-signed one.
  private static func remedy(for chain: [X509Certificate.Link]) -> CertificateFinding.Remedy {
    guard chain.count > 1 else { return .renewCertificate }
    return .none(help: "get a new certificate for the same private key from \(chain[0].issuer)")
  }

  /// Why programs refuse what an authority signs; `nil` when they do not. Most of the rules
  /// hold for an authority only where it vouches for another certificate, so it signs one that nobody
  /// ever sees: for its own public key, because any will do.
  static func refusal(
    ofSignaturesBy root: borrowing X509Certificate, _ key: borrowing PrivateKey, isStrict: Bool
  ) throws(OpenSSLError) -> String? {
    let times = try root.lifetime()
    let contents = X509Certificate.Contents(
      organization: nil, commonName: "probe", isAuthority: false, usages: CertificateUsage.allCases,
      names: ["probe.invalid"], addresses: [], validity: times.notBefore...times.notAfter, serial: [1])
    let probe = try X509Certificate.signed(contents, key: key, by: root, with: key)
    return try X509Certificate(pem: probe.pem() + root.sentAlong())
      .refusal(under: root, at: times.notAfter - 1, strict: isStrict)
  }

  /// What is wrong between a certificate and its key.
  static func pairFindings(
    _ certificate: borrowing X509Certificate, key: borrowing PrivateKey, kind: Authority.Key
  ) -> [CertificateFinding] {
    guard certificate.certifies(key), key.isConsistent else {
      return [
        CertificateFinding(
          rule: CertificateRules.keyMismatch, message: "does not match the private key next to it",
          remedy: .renewBoth)
      ]
    }
    return kindFindings(key, kind)
  }

  /// Whether a key is of the kind that the authority declares.
  static func kindFindings(_ key: borrowing PrivateKey, _ kind: Authority.Key) -> [CertificateFinding] {
    if key.kind == kind { return [] }
    let actual = key.kind.map { "an \($0.rawValue) key" } ?? "a key of a different type"
    return [
      CertificateFinding(
        rule: CertificateRules.otherKeyKind, message: "has \(actual), not \(kind.rawValue)",
        remedy: .renewBoth)
    ]
  }

  /// What is wrong with the dates of a CA, and of those above it.
  static func authorityTimeFindings(
    _ certificate: borrowing X509Certificate, now: Int
  ) throws(OpenSSLError) -> [CertificateFinding] {
    let chain = try certificate.chain()
    return chain.enumerated().flatMap { index, link in
      timeFindings(link.times, now: now).map { finding in
        var finding = finding
        if index > 0 { finding.message = "contains CA \(link.name), which \(finding.message)" }
        if case .renewCertificate = finding.remedy {
          finding.remedy =
            index > 0
            ? .none(help: "replace it in that file with the CA's new certificate") : remedy(for: chain)
        }
        return finding
      }
    }
  }

  static func timeFindings(_ times: (notBefore: Int, notAfter: Int), now: Int) -> [CertificateFinding] {
    if now < times.notBefore {
      return [
        CertificateFinding(
          rule: CertificateRules.notYetValid,
          message: "only becomes valid in \(text(ofSeconds: times.notBefore - now))",
          remedy: .none(help: "correct this machine's clock, or wait"))
      ]
    }
    // libcrypto holds the last second for over already.
    if now >= times.notAfter {
      return [
        CertificateFinding(
          rule: CertificateRules.expired, message: "expired \(text(ofSeconds: now - times.notAfter)) ago",
          remedy: .renewCertificate)
      ]
    }
    let left = times.notAfter - now
    guard left < min(30 * day, (times.notAfter - times.notBefore) / 3) else { return [] }
    return [
      CertificateFinding(
        rule: CertificateRules.expiresSoon, message: "expires in \(text(ofSeconds: left))",
        remedy: .renewCertificate)
    ]
  }

  private static func text(ofSeconds seconds: Int) -> String {
    let (number, unit) = seconds >= day ? (seconds / day, "day") : (max(1, seconds / 3600), "hour")
    return "\(number) \(unit)\(number == 1 ? "" : "s")"
  }

  private static func identityFindings(
    _ certificate: borrowing X509Certificate, _ request: CertificateRequest
  ) -> [CertificateFinding] {
    let found = certificate.identities()
    let has = Set(found.names + found.addresses.map(\.description))
    let wants = request.names + request.addresses.map(\.description)
    let missing = wants.filter { !has.contains($0) }
    let surplus = has.subtracting(wants).sorted()
    var findings: [CertificateFinding] = []
    if !missing.isEmpty {
      findings.append(
        CertificateFinding(
          rule: CertificateRules.missingNames, message: "does not cover \(missing.joined(separator: ", "))",
          remedy: missing.allSatisfy(["localhost", "127.0.0.1"].contains) ? .addLoopback : .renewCertificate))
    }
    if !surplus.isEmpty {
      findings.append(
        CertificateFinding(
          rule: CertificateRules.surplusNames,
          message: "also covers \(surplus.joined(separator: ", ")), which the profile does not request",
          remedy: .renewCertificate))
    }
    return findings
  }

  private static func usageFindings(
    _ certificate: borrowing X509Certificate, _ request: CertificateRequest
  ) -> [CertificateFinding] {
    let usages = certificate.usages
    if usages.map(Set.init) == Set(request.usages) { return [] }
    let text = usages.map { $0.isEmpty ? "other usages" : $0.map(\.rawValue).joined(separator: " and ") }
    let wish = request.usages.map(\.rawValue).joined(separator: " and ")
    return [
      CertificateFinding(
        rule: CertificateRules.wrongUsages, message: "allows \(text ?? "any usage") instead of \(wish)",
        remedy: .renewCertificate)
    ]
  }

  private static func chainFindings(
    _ certificate: borrowing X509Certificate, _ request: CertificateRequest, root: borrowing X509Certificate,
    authority: Authority, moment: Int
  ) -> [CertificateFinding] {
    // Usages that the certificate lacks have a finding of their own; those it has, the authority must
    // allow too.
    let usages = Set(certificate.usages ?? CertificateUsage.allCases)
    let allowed = request.usages.filter(usages.contains).map(Optional.some)
    for usage in allowed.isEmpty ? [nil] : allowed {
      if let reason = certificate.refusal(under: root, at: moment, strict: false, usage: usage) {
        if certificate.refusal(under: root, isKnown: true, at: moment, strict: false, usage: usage) == nil {
          return [
            CertificateFinding(
              rule: CertificateRules.incompleteChain,
              message: "does not contain the certificate of CA \(authority.name.value), which signed it",
              remedy: .renewCertificate)
          ]
        }
        return [
          CertificateFinding(
            rule: CertificateRules.wrongAuthority,
            message: "does not validate against CA \(authority.name.value): \(reason)",
            remedy: .renewCertificate)
        ]
      }
    }
    return []
  }

  private static func strictFindings(_ refusal: String?) -> [CertificateFinding] {
    guard let reason = refusal else { return [] }
    return [
      CertificateFinding(
        rule: CertificateRules.notStrict, message: "is rejected by strict X.509 validators: \(reason)",
        remedy: .none(help: "reissue it with the extensions that RFC 5280 requires"))
    ]
  }

  /// Why a certificate is refused for any of the usages, names and addresses it is requested for.
  static func refusal(
    _ certificate: borrowing X509Certificate, _ request: CertificateRequest, root: borrowing X509Certificate,
    moment: Int, strict: Bool
  ) -> String? {
    let identities =
      request.names.map(X509Certificate.Identity.name)
      + request.addresses.map(X509Certificate.Identity.address)
    for usage in request.usages {
      for identity in identities {
        if let reason = certificate.refusal(
          under: root, at: moment, strict: strict, usage: usage, identity: identity)
        {
          return reason
        }
      }
    }
    return nil
  }
}
