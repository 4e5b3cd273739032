public import Diagnostics
internal import FleetModel
public import SecretStore

/// A file that an operator supplies, with its name for messages.
public struct SuppliedFile {
  public let name: String
  public let bytes: [UInt8]

  public init(_ bytes: [UInt8], named name: String) { (self.bytes, self.name) = (bytes, name) }
}

/// A certificate of another CA with its private key, as an operator supplies them.
public struct GivenCertificate {
  private let chain: GivenChain
  /// PKCS#8 PEM, without a passphrase: services read it.
  private let key: [UInt8]
  /// The file that each certificate came from.
  private var files: [CertificateFacts: String] = [:]
  /// What the files have besides, for people.
  public private(set) var notes: [String] = []

  /// Finds certificates and the key in files of PEM, DER, PKCS#7 or PKCS#12, in any order.
  public init(_ supplied: [SuppliedFile], passphrases: Passphrases) throws(SecretError) {
    var (certificates, keys): ([CertificateFacts], [[UInt8]]) = ([], [])
    for file in supplied {
      let blocks: [[UInt8]] = Self.blocks(of: file.bytes)
      var others: [String] = []
      for block in blocks {
        let key: [UInt8]? = try Self.key(in: block, of: file.name, passphrases)
        let found: [CertificateFacts] = passphrases.certificates(in: block)
        keys += [key].compactMap(\.self).filter { !keys.contains($0) }
        for certificate in found where files.updateValue(file.name, forKey: certificate) == nil {
          certificates.append(certificate)
        }
        if key == nil, found.isEmpty { others.append(try Self.label(of: block, in: file.name)) }
      }
      guard others.count < blocks.count else {
        throw .refused(
          "\(file.name) has neither a certificate nor a private key",
          help: "look at the file; it can be PEM, DER, PKCS#7 or PKCS#12")
      }
      // The key has these parameters too.
      notes += others.filter { $0 != "EC PARAMETERS" }.map { "left out the \($0) of \(file.name)" }
    }
    guard keys.count == 1, !certificates.isEmpty else {
      throw .refused(
        "the input has " + (certificates.isEmpty ? "no certificate" : "\(keys.count) private keys, not one"),
        help: "give both, for example: --from fullchain.pem --from privkey.pem")
    }
    guard certificates.count <= GivenChain.limit else {
      throw .refused(
        "the input has \(certificates.count) certificates, and a chain has at most \(GivenChain.limit)",
        help: "leave out the file of trusted roots")
    }
    let own: CertificateFacts? = certificates.first {
      (try? X509Certificate(pem: $0.pem).certifies(PrivateKey(pem: keys[0]))) == true
    }
    (key, chain) = (keys[0], GivenChain(own ?? certificates[0], among: certificates))
  }

  /// As it is stored; `nil` for a block without a key.
  private static func key(in block: [UInt8], of file: String, _ passphrases: Passphrases) throws(SecretError)
    -> [UInt8]?
  {
    let isText: Bool = KeyText.hasPrivateKey(block)
    guard isText || block.first == 0x30 else { return nil }
    let opened: PrivateKey
    do throws(KeyLock) { opened = try passphrases.open(block, askingFor: file) } catch {
      if case .damaged = error, !isText { return nil }
      throw .refused("the private key in \(file) \(error.message)", help: KeyLock.help)
    }
    do throws(OpenSSLError) { return try opened.pem() } catch {
      throw .refused(error.message, help: "convert it with `openssl pkey`")
    }
  }

  /// What a PEM block without a key or a certificate says that it is.
  private static func label(of block: [UInt8], in file: String) throws(SecretError) -> String {
    let text: ArraySlice<UInt8> = block.dropFirst("-----BEGIN ".utf8.count).prefix(40)
    let label: String = String(decoding: text.prefix { $0 == 32 || (48...90).contains($0) }, as: UTF8.self)
    guard !label.hasSuffix("CERTIFICATE"), label != "PKCS7" else {
      throw .refused("one of the certificates in \(file) is damaged", help: "copy the file again")
    }
    return label
  }

  /// Writes it, unless the report has errors.
  public func store(as secret: DeclaredSecret, in store: SecretFolder, now: Int) throws(SecretError) -> Report
  {
    var report = Report()
    for finding in Self.findings(chain: chain.pem, key: key, for: secret, now: now)
    where finding.rule.severity == .error {
      report.add(
        Diagnostic(
          finding.rule, "the certificate for \(secret.name) \(finding.message)",
          at: secret.declaration.name.span,
          help: "supply a current certificate for these names, with its own private key"))
    }
    for flaw in report.hasErrors ? [] : chain.flaws(now: now) {
      report.add(
        Diagnostic(
          CertificateRules.brokenChain,
          "\(files[flaw.certificate] ?? "the input") is not of the chain for \(secret.name): \(flaw.reason)",
          at: secret.declaration.name.span,
          help: "get the current chain from the certificate's issuer, or leave that certificate out",
          severity: .error))
    }
    guard !report.hasErrors else { return report }
    try store.replace(secret.pair.key, withGiven: key)
    try store.replace(secret.pair.certificate, with: chain.pem)
    return report
  }

  /// - Parameter key: `nil` if it cannot be opened.
  static func findings(chain: [UInt8], key: [UInt8]?, for secret: DeclaredSecret, now: Int)
    -> [CertificateFinding]
  {
    var found: [(Rule, String)] = []
    do throws(OpenSSLError) {
      let certificate = try X509Certificate(pem: chain)
      if let key, try !certificate.certifies(PrivateKey(pem: key)) {
        found.append((CertificateRules.keyMismatch, "does not match the private key"))
      }
      let (names, addresses) = certificate.identities()
      let missing = secret.declaration.names.map(\.value).filter { wanted in
        !(IPAddress(wanted).map(addresses.contains) ?? names.contains { covers($0.lowercased(), wanted) })
      }
      if !missing.isEmpty {
        found.append((CertificateRules.missingNames, "does not cover \(missing.joined(separator: ", "))"))
      }
      found += CertificateCheck.timeFindings(try certificate.times(), now: now).map { ($0.rule, $0.message) }
      found += GivenChain(asStored: chain).flaws(now: now).map {
        (CertificateRules.brokenChain, "has a broken chain: \($0.reason)")
      }
    } catch {
      found.append((CertificateRules.unreadableMaterial, "or its key is damaged: \(error.message)"))
    }
    return found.map {
      CertificateFinding(rule: $0, message: $1, remedy: .none(help: "run `\(secret.command)`"))
    }
  }

  /// A wildcard stands for exactly one label (RFC 6125 6.4.3).
  private static func covers(_ name: String, _ wanted: String) -> Bool {
    name == wanted || name.hasPrefix("*.") && name.dropFirst() == wanted.drop { $0 != "." }
  }

  /// The parts of a PEM text; anything else is one part.
  private static func blocks(of file: [UInt8]) -> [[UInt8]] {
    let text = KeyText.plain(file)
    let starts = text.ranges(of: Array("-----BEGIN ".utf8)).map(\.lowerBound)
    return starts.isEmpty
      ? [file] : zip(starts, starts.dropFirst() + [text.count]).map { Array(text[$0..<$1]) }
  }
}
