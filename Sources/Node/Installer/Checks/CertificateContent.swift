internal import Bundles

/// What the node reads of a certificate beside its window (RFC 5280, 4.1 and 4.2): who signed it, for whom, and for
/// what. No signature is checked: a certificate that was there when the bundle was built is known by its digest.
struct CertificateContent {
  /// Of the authority and of the certificate itself: names as they stand, and what their keys are known by.
  private var issuer: [UInt8] = []
  private var subject: [UInt8] = []
  private var issuerKey: [UInt8]?
  private var subjectKey: [UInt8]?
  /// What of the public key its private half repeats; nothing where it does not (RFC 8410 has the private half alone).
  private var publicKey: [UInt8] = []
  private var names: [String] = []
  private var addresses: [[UInt8]] = []
  private var usages: [[UInt8]] = []

  /// `nil` where the bytes are no certificate.
  init?(der: [UInt8]) {
    var file = DERReader(der[...])
    guard var outer = file.readElement(tag: 0x30), var body = outer.readElement(tag: 0x30) else { return nil }
    if body.nextTag == 0xa0 { _ = body.readElement(tag: 0xa0) }
    guard body.readElement(tag: 0x02) != nil, body.readElement(tag: 0x30) != nil,
      let issuer = body.readElement(tag: 0x30),
      body.readElement(tag: 0x30) != nil, let subject = body.readElement(tag: 0x30),
      var key = body.readElement(tag: 0x30),
      let algorithm = key.readElement(tag: 0x30), let bits = key.readElement(tag: 0x03)
    else { return nil }
    (self.issuer, self.subject) = (Array(issuer.bytes), Array(subject.bytes))
    publicKey = Self.repeated(
      bits.bytes.dropFirst(), isEdwards: algorithm.bytes.starts(with: [6, 3, 0x2b, 0x65]))
    for tag: UInt8 in [0x81, 0x82] where body.nextTag == tag { _ = body.readElement(tag: tag) }
    guard var rest = body.readElement(tag: 0xa3), var extensions = rest.readElement(tag: 0x30) else { return }
    while var row = extensions.readElement(tag: 0x30) {
      guard let kind = row.readElement(tag: 0x06) else { return nil }
      if row.nextTag == 0x01 { _ = row.readElement(tag: 0x01) }
      guard let value = row.readElement(tag: 0x04) else { return nil }
      read(Array(kind.bytes), value)
    }
  }

  /// Extensions are numbered below 2.5.29.
  private mutating func read(_ kind: [UInt8], _ value: DERReader) {
    var value = value
    guard kind.starts(with: [0x55, 0x1d]), kind.count == 3 else { return }
    switch kind[2] {
    case 14: subjectKey = value.readElement(tag: 0x04).map { Array($0.bytes) }
    case 35:
      var content = value.readElement(tag: 0x30)
      issuerKey = content?.readElement(tag: 0x80).map { Array($0.bytes) }
    case 17:
      guard var list = value.readElement(tag: 0x30) else { return }
      while let tag = list.nextTag, let name = list.readElement(tag: tag) {
        if tag == 0x82 {
          names.append(BundleManifest.lowercased(String(decoding: name.bytes, as: UTF8.self)))
        }
        if tag == 0x87 { addresses.append(Array(name.bytes)) }
      }
    case 37:
      guard var list = value.readElement(tag: 0x30) else { return }
      while let usage = list.readElement(tag: 0x06) { usages.append(Array(usage.bytes)) }
    default: break
    }
  }

  /// An elliptic curve's point stands in both halves, and so does the modulus of RSA, the first number of its key.
  private static func repeated(_ key: ArraySlice<UInt8>, isEdwards: Bool) -> [UInt8] {
    guard !isEdwards else { return [] }
    var reader = DERReader(key)
    if key.first == 0x30, var numbers = reader.readElement(tag: 0x30),
      let modulus = numbers.readElement(tag: 0x02)
    {
      return Array(modulus.bytes)
    }
    return Array(key)
  }

  /// Whether it is for a DNS name or an address.
  func covers(_ name: String) -> Bool {
    let parts = name.utf8.split(separator: 46, omittingEmptySubsequences: false)
    let numbers = parts.compactMap { UInt8(String(decoding: Array($0), as: UTF8.self)) }
    if parts.count == 4, numbers.count == 4 { return addresses.contains(numbers) }
    if name.utf8.contains(58) {
      return MachineAddresses.parseIPv6(name).map { addresses.contains($0) } ?? false
    }
    let name = BundleManifest.lowercased(name)
    if names.contains(name) { return true }
    // A star is the whole first label (RFC 6125, 6.4.3).
    guard let dot = name.utf8.firstIndex(of: 46) else { return false }
    return names.contains("*" + name[dot...])
  }

  /// Whether it may be used so, `server` or `client`; one that names no usage may be used for all.
  func allowsUsage(_ usage: String) -> Bool {
    usages.isEmpty || usages.contains([0x2b, 6, 1, 5, 5, 7, 3, usage == "client" ? 2 : 1])
  }

  /// Whether an authority's certificate is the one that this names as its signer's.
  func isIssued(by authority: CertificateContent) -> Bool {
    guard issuer == authority.subject else { return false }
    guard let issuerKey, let key = authority.subjectKey else { return true }
    return issuerKey == key
  }

  /// Whether a private key, in DER, is this certificate's; true where the key does not tell.
  func matches(privateKey key: [UInt8]) -> Bool { ByteMatcher.contains(key, subsequence: publicKey) }
}
