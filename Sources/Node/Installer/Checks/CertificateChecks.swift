internal import Bundles
internal import Digests
internal import Encodings
internal import InstallerCalls

/// Checks that the secrets are present and private, and that the certificates are valid and those of the build.
final class CertificateChecks: NodeCheck {
  private var isNixOSComparison: Bool { inspection.purpose == .nixOSComparison }

  /// Runs the checks. Renewed certificates are newer than the bundle, so their fingerprints are not compared.
  func run(isRenewal: Bool = false) throws(InstallerError) {
    let accounts = try Accounts(tree)
    var secretsByPath: [String: [UInt8]] = [:]
    for secret in manifest.secrets {
      guard let text = try readSecret(secret, accounts: accounts) else { continue }
      secretsByPath[secret.path] = text
      if !isRenewal, let fingerprint = secret.fingerprint, Self.fingerprint(of: text) != fingerprint {
        addFinding(
          .certificate, "the certificate is not the one that the bundle was built with", subject: secret.path,
          help: isNixOSComparison
            ? NixOSChecks.deployHelp : "pass the secrets of the same build with --secrets")
      }
      if !secret.isPrivate { checkValidityPeriod(of: text, at: secret.path) }
    }
    for secret in manifest.secrets {
      guard let requirements = secret.certificate else { continue }
      checkCertificate(at: secret.path, in: secretsByPath, against: requirements)
    }
  }

  /// Returns a secret's content from the new secrets, or else the active release, or else a file of the host.
  ///
  /// It adds a finding if the secret is missing, or if a private file of the host has the wrong owner or mode.
  private func readSecret(
    _ secret: BundleManifest.Secret, accounts: Accounts
  ) throws(InstallerError) -> [UInt8]? {
    if let bytes = inspection.newSecrets[secret.path] { return bytes }
    if let active, active.secrets.contains(secret.path) {
      return try tree.read(NodePaths.stored(secret.path, in: active.id), limit: SecretDirectory.fileSizeLimit)
    }
    // A NixOS system whose root is not persistent may reach its secrets through links.
    guard let path = isNixOSComparison ? try tree.resolved(secret.path) : secret.path,
      let status = try tree.find(path), status.kind == .file
    else {
      addFinding(
        .missingContent, "the secret is missing", subject: secret.path,
        help: isNixOSComparison
          ? NixOSChecks.deployHelp : "pass it with --secrets DIR, a directory that mirrors the node's paths")
      return nil
    }
    if secret.isPrivate {
      let hasExtraPermissions = status.mode & ~UInt32(secret.mode) & 0o777 != 0
      if hasExtraPermissions || accounts.owner(named: secret.owner)?.user != status.owner {
        addFinding(
          .secretMode, "the secret must belong to \(secret.owner) and be unreadable for other users",
          subject: secret.path)
      }
    }
    return try tree.read(path, limit: SecretDirectory.fileSizeLimit)
  }

  /// Checks that the first certificate in a PEM text, if there is one, is valid at the current time.
  private func checkValidityPeriod(of text: [UInt8], at path: String) {
    guard let der = PEM.firstCertificate(in: text), let validity = CertificateValidity(der: der) else {
      return
    }
    let now = tree.calls.seconds()
    if now < validity.notBefore {
      let start = Timestamp(secondsSince1970: validity.notBefore).text
      addFinding(.validity, "the certificate is not valid before \(start)", subject: path)
    }
    if now > validity.notAfter {
      let end = Timestamp(secondsSince1970: validity.notAfter).text
      addFinding(
        .validity, "the certificate expired \(end)", subject: path,
        help: "renew the certificate and build the bundle again")
    }
  }

  /// Checks that a certificate has the names, usages and issuer that peers expect, and matches its private key.
  private func checkCertificate(
    at path: String, in secretsByPath: [String: [UInt8]], against requirements: BundleManifest.Certificate
  ) {
    guard let text = secretsByPath[path] else { return }
    guard let certificate = Self.parseFirstCertificate(in: text) else {
      return addFinding(
        .certificate, "no certificate", subject: path,
        help: "pass the secrets of the same build with --secrets")
    }
    let help = "run `imagegen secrets`, then pass the new files with --secrets"
    for name in requirements.names where !certificate.covers(name) {
      addFinding(
        .certificateNames, "the certificate does not cover \(name), which peers use for this node",
        subject: path, help: help)
    }
    for usage in requirements.usages where !certificate.allowsUsage(usage) {
      addFinding(
        .certificateNames, "the certificate does not allow use as a \(usage)", subject: path, help: help)
    }
    if let authorityPath = requirements.authority, let authorityText = secretsByPath[authorityPath],
      let authority = Self.parseFirstCertificate(in: authorityText), !certificate.isIssued(by: authority)
    {
      addFinding(
        .authority, "the certificate was not issued by CA /\(authorityPath)", subject: path, help: help)
    }
    if let keyPath = requirements.key, let keyText = secretsByPath[keyPath],
      let key = PEM.firstPrivateKey(in: keyText), !certificate.matches(privateKey: key)
    {
      addFinding(.keyPair, "/\(keyPath) does not match the certificate", subject: path, help: help)
    }
  }

  private static func parseFirstCertificate(in pemText: [UInt8]) -> CertificateContent? {
    PEM.firstCertificate(in: pemText).flatMap { CertificateContent(der: $0) }
  }

  /// Returns the SHA-256 digest of the first certificate in a PEM text, taken over its DER encoding.
  private static func fingerprint(of text: [UInt8]) -> SHA256Digest? {
    PEM.firstCertificate(in: text).map { SHA256.digest(of: $0) }
  }
}
