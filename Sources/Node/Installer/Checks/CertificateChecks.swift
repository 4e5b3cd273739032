internal import Bundles
internal import Digests
internal import Encodings
internal import InstallerCalls

/// Checks that the secrets are present and private, and that the certificates are valid and those of the build.
final class CertificateChecks: NodeCheck {
  /// Runs the checks. Renewed certificates are newer than the bundle, so their fingerprints are not compared.
  func run(isRenewal areRenewed: Bool = false) throws(InstallerError) {
    let accounts = try Accounts(tree)
    var found: [String: [UInt8]] = [:]
    for secret in manifest.secrets {
      guard let bytes = try material(secret, accounts) else { continue }
      found[secret.path] = bytes
      if !areRenewed, let fingerprint = secret.fingerprint, Self.certificateDigest(bytes) != fingerprint {
        addFinding(
          .certificate, "the certificate is not the one that the bundle was built with", subject: secret.path,
          help: "pass the secrets of the same build with --secrets")
      }
      if !secret.isPrivate,
        let window = PEM.firstCertificate(in: bytes).flatMap({ CertificateValidity(der: $0) })
      {
        valid(window, secret.path)
      }
    }
    for secret in manifest.secrets {
      guard let wanted = secret.certificate, let text = found[secret.path] else { continue }
      suits(wanted, text, found, secret.path)
    }
  }

  /// A certificate is what peers ask for: by name, by usage, from the authority that they trust, with its own key.
  private func suits(
    _ wanted: BundleManifest.Certificate, _ text: [UInt8], _ found: [String: [UInt8]], _ path: String
  ) {
    guard let content = PEM.firstCertificate(in: text).flatMap({ CertificateContent(der: $0) }) else {
      return addFinding(
        .certificate, "no certificate", subject: path,
        help: "pass the secrets of the same build with --secrets")
    }
    let help = "run `imagegen secrets`, then pass the new files with --secrets"
    for name in wanted.names where !content.covers(name) {
      addFinding(
        .certificateNames, "the certificate does not cover \(name), which peers use for this node",
        subject: path,
        help: help)
    }
    for usage in wanted.usages where !content.allowsUsage(usage) {
      addFinding(
        .certificateNames, "the certificate does not allow use as a \(usage)", subject: path, help: help)
    }
    if let authority = wanted.authority.flatMap({ found[$0] }).flatMap({ PEM.firstCertificate(in: $0) })
      .flatMap({ CertificateContent(der: $0) }), !content.isIssued(by: authority)
    {
      addFinding(
        .authority, "the certificate was not issued by CA /\(wanted.authority ?? "")", subject: path,
        help: help)
    }
    if let key = wanted.key.flatMap({ found[$0] }).flatMap({ PEM.firstPrivateKey(in: $0) }),
      !content.matches(privateKey: key)
    {
      addFinding(.keyPair, "/\(wanted.key ?? "") does not match the certificate", subject: path, help: help)
    }
  }

  private func valid(_ window: CertificateValidity, _ path: String) {
    let now = tree.calls.seconds()
    if now < window.notBefore {
      addFinding(
        .validity,
        "the certificate is not valid before \(Timestamp(secondsSince1970: window.notBefore).text)",
        subject: path)
    }
    if now > window.notAfter {
      addFinding(
        .validity, "the certificate expired \(Timestamp(secondsSince1970: window.notAfter).text)",
        subject: path,
        help: "renew the certificate and build the bundle again")
    }
  }

  /// A secret's bytes; what is wrong with how it is kept is said.
  private func material(
    _ secret: BundleManifest.Secret, _ accounts: Accounts
  ) throws(InstallerError) -> [UInt8]? {
    if let bytes = inspection.newSecrets[secret.path] { return bytes }
    if let active, active.secrets.contains(secret.path) {
      return try tree.read(NodePaths.stored(secret.path, in: active.id), limit: SecretDirectory.fileSizeLimit)
    }
    guard let status = try tree.find(secret.path), status.kind == .file else {
      addFinding(
        .missingContent, "the secret is missing", subject: secret.path,
        help: "pass it with --secrets DIR, a directory that mirrors the node's paths")
      return nil
    }
    let owner = accounts.owner(named: secret.owner)
    if secret.isPrivate,
      status.mode & ~UInt32(secret.mode) & 0o777 != 0 || owner.map({ $0.user != status.owner }) ?? true
    {
      addFinding(
        .secretMode, "the secret must belong to \(secret.owner) and be unreadable for other users",
        subject: secret.path)
    }
    return try tree.read(secret.path, limit: SecretDirectory.fileSizeLimit)
  }

  /// SHA-256 of the DER of the first certificate in a PEM text.
  static func certificateDigest(_ text: [UInt8]) -> SHA256Digest? {
    PEM.firstCertificate(in: text).map { SHA256.digest(of: $0) }
  }
}
