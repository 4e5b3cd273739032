public import Diagnostics
internal import FleetModel
public import SecretStore

/// A certificate of another CA with its private key, as an operator supplies them.
public struct GivenCertificate {
  /// PEM: the key's certificate, then the others that came with it.
  private let chain: [UInt8]
  /// PKCS#8 PEM, without a passphrase: services read it.
  private let key: [UInt8]

  /// Finds certificates and the key in files of PEM or DER, in any order.
  public init(_ files: [[UInt8]], passphrases: Passphrases) throws(SecretError) {
    var (certificates, keys) = ([[UInt8]](), [[UInt8]]())
    for block in files.flatMap(Self.blocks) {
      if let pem = try? X509Certificate(pem: KeyText.certificate(block)).pem() {
        if !certificates.contains(pem) { certificates.append(pem) }
      } else if block.starts(with: "-----BEGIN CERTIFICATE-----".utf8) {
        throw .refused("one of the certificates is damaged", help: "copy the file again")
      } else if KeyText.hasPrivateKey(block) || block.first == 0x30 {
        keys.append(block)
      }
    }
    guard keys.count == 1, !certificates.isEmpty else {
      throw .refused(
        "the input has " + (certificates.isEmpty ? "no certificate" : "\(keys.count) private keys, not one"),
        help: "give both, for example: --from fullchain.pem --from privkey.pem")
    }
    let opened: PrivateKey
    do throws(KeyLock) { opened = try passphrases.open(keys[0], askingFor: "the private key") } catch {
      throw .refused("the private key \(error.message)", help: KeyLock.help)
    }
    for index in certificates.indices
    where (try? X509Certificate(pem: certificates[index]).certifies(opened)) == true {
      certificates.insert(certificates.remove(at: index), at: 0)
      break
    }
    chain = Array(certificates.joined())
    do throws(OpenSSLError) { key = try opened.pem() } catch {
      throw .refused(error.message, help: "convert it with `openssl pkey`")
    }
  }

  /// Writes it, unless the report has errors.
  public func store(as secret: DeclaredSecret, in store: SecretFolder, now: Int) throws(SecretError) -> Report
  {
    var report = Report()
    for finding in Self.findings(chain: chain, key: key, for: secret, now: now)
    where finding.rule.severity == .error {
      report.add(
        Diagnostic(
          finding.rule, "the certificate for \(secret.name) \(finding.message)",
          at: secret.declaration.name.span,
          help: "supply a current certificate for these names, with its own private key"))
    }
    guard !report.hasErrors else { return report }
    try store.replace(secret.pair.key, with: key)
    try store.replace(secret.pair.certificate, with: chain)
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
