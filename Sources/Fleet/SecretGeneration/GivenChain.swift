internal import Diagnostics

/// The certificates that a server sends: its own, then those of the CAs above it.
struct GivenChain {
  /// No chain is longer. A file of all public roots would take long to sort.
  static let limit: Int = 32

  private(set) var certificates: [CertificateFacts]

  init(asStored pem: [UInt8]) { certificates = Array(CertificateFacts.all(in: pem).prefix(Self.limit)) }

  /// Each comes after the one that it has signed. Those that have signed none come last.
  init(_ own: CertificateFacts, among others: [CertificateFacts]) {
    var (sorted, rest): ([CertificateFacts], [CertificateFacts]) = ([own], others.filter { $0 != own })
    while let next = sorted.reversed().lazy.compactMap({ last in rest.firstIndex { $0.hasSigned(last) } })
      .first
    {
      sorted.append(rest.remove(at: next))
    }
    certificates = sorted + rest
  }

  var pem: [UInt8] { certificates.flatMap(\.pem) }

  /// What clients would have against the certificates of the CAs.
  func flaws(now: Int) -> [(certificate: CertificateFacts, reason: String)] {
    certificates.enumerated().dropFirst().compactMap { index, certificate in
      guard certificates[..<index].contains(where: certificate.hasSigned) else {
        return (certificate, "\(certificate.subject) has not signed any certificate before it")
      }
      let times = (notBefore: certificate.notBefore, notAfter: certificate.notAfter)
      return CertificateCheck.timeFindings(times, now: now).first { $0.rule.severity == .error }.map {
        (certificate, "\(certificate.subject) \($0.message)")
      }
    }
  }
}

extension CertificateFacts {
  fileprivate var subject: String { (try? X509Certificate(pem: pem).chain())?.first?.name ?? "a certificate" }

  fileprivate func hasSigned(_ other: CertificateFacts) -> Bool {
    (try? X509Certificate(pem: other.pem).isSigned(by: X509Certificate(pem: pem))) == true
  }
}
