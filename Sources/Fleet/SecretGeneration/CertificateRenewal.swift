internal import Diagnostics

extension MintingRequest.Renewal {
  /// Whether a certificate is issued again.
  ///
  /// - Parameter isRotated: The CA has had a rotation, so a certificate of another issuer is not a mistake.
  func includes(
    _ certificate: borrowing X509Certificate, _ findings: [CertificateFinding],
    root: borrowing X509Certificate,
    isRotated: Bool
  ) throws(OpenSSLError) -> Bool {
    if self == .withNewKeys { return true }
    guard self != .none, !findings.contains(where: { $0.rule == CertificateRules.keyMismatch }) else {
      return false
    }
    if self == .all || findings.contains(where: { $0.remedy == .addLoopback }) { return true }
    if isRotated, certificate.keyIdentifier(ofIssuer: true) != root.keyIdentifier(ofIssuer: false) {
      return true
    }
    // A certificate that expires with its CA would be renewed by every run, and gain nothing.
    let canLastLonger = try certificate.times().notAfter < root.lifetime().notAfter
    return canLastLonger && findings.contains(where: \.isExpiry)
  }
}
