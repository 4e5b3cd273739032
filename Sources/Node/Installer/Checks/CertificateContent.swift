internal import Bundles

/// The issuer, subject, names and usages of an X.509 certificate (RFC 5280, 4.1 and 4.2).
///
/// No signature is verified, because a certificate that existed when the bundle was built is identified by its digest.
struct CertificateContent {
  /// The DER tags of a certificate's elements.
  private enum Tag {
    static let boolean: UInt8 = 0x01
    static let integer: UInt8 = 0x02
    static let bitString: UInt8 = 0x03
    static let octetString: UInt8 = 0x04
    static let objectIdentifier: UInt8 = 0x06
    static let sequence: UInt8 = 0x30
    static let version: UInt8 = 0xa0
    static let issuerUniqueID: UInt8 = 0x81
    static let subjectUniqueID: UInt8 = 0x82
    static let extensions: UInt8 = 0xa3
    static let keyIdentifier: UInt8 = 0x80
    static let dnsName: UInt8 = 0x82
    static let ipAddress: UInt8 = 0x87
  }

  /// The last numbers of the extensions' object identifiers, which all begin with 2.5.29.
  private enum ExtensionNumber {
    static let subjectKeyIdentifier: UInt8 = 14
    static let subjectAlternativeName: UInt8 = 17
    static let authorityKeyIdentifier: UInt8 = 35
    static let extendedKeyUsage: UInt8 = 37
  }

  private var encodedIssuer: [UInt8] = []
  private var encodedSubject: [UInt8] = []
  private var authorityKeyID: [UInt8]?
  private var subjectKeyID: [UInt8]?
  /// The part of the public key that the private key also contains. It is empty for the keys of RFC 8410.
  private var sharedKeyPart: [UInt8] = []
  private var dnsNames: [String] = []
  private var ipAddresses: [[UInt8]] = []
  /// The object identifiers of the extended key usages.
  private var usages: [[UInt8]] = []

  /// Parses a certificate, or returns `nil` if the bytes are not one.
  init?(der: [UInt8]) {
    var file = DERReader(der[...])
    guard var certificate = file.readElement(tag: Tag.sequence),
      var body = certificate.readElement(tag: Tag.sequence)
    else { return nil }
    if body.nextTag == Tag.version { _ = body.readElement(tag: Tag.version) }
    // The skipped elements are the serial number, the signature algorithm and the validity period.
    guard body.readElement(tag: Tag.integer) != nil,
      body.readElement(tag: Tag.sequence) != nil,
      let issuer = body.readElement(tag: Tag.sequence),
      body.readElement(tag: Tag.sequence) != nil,
      let subject = body.readElement(tag: Tag.sequence),
      var keyInfo = body.readElement(tag: Tag.sequence),
      let algorithm = keyInfo.readElement(tag: Tag.sequence),
      let publicKey = keyInfo.readElement(tag: Tag.bitString)
    else { return nil }
    encodedIssuer = Array(issuer.bytes)
    encodedSubject = Array(subject.bytes)
    // The algorithms of RFC 8410 have identifiers of three bytes that begin with 1.3.101.
    let isEdwardsCurve = algorithm.bytes.starts(with: [Tag.objectIdentifier, 3, 0x2b, 0x65])
    if !isEdwardsCurve { sharedKeyPart = Self.sharedPart(ofPublicKey: publicKey.bytes.dropFirst()) }
    for tag in [Tag.issuerUniqueID, Tag.subjectUniqueID] where body.nextTag == tag {
      _ = body.readElement(tag: tag)
    }
    guard var wrapper = body.readElement(tag: Tag.extensions),
      var extensions = wrapper.readElement(tag: Tag.sequence)
    else { return }
    while var entry = extensions.readElement(tag: Tag.sequence) {
      guard let identifier = entry.readElement(tag: Tag.objectIdentifier) else { return nil }
      if entry.nextTag == Tag.boolean { _ = entry.readElement(tag: Tag.boolean) }
      guard var value = entry.readElement(tag: Tag.octetString) else { return nil }
      readExtension(identifiedBy: Array(identifier.bytes), from: &value)
    }
  }

  /// Returns whether the certificate is valid for a DNS name or an IP address.
  func covers(_ host: String) -> Bool {
    let parts = host.components(separatedBy: ".")
    let octets = parts.compactMap { UInt8($0) }
    if parts.count == 4, octets.count == 4 { return ipAddresses.contains(octets) }
    if host.utf8.contains(ASCII.colon) {
      guard let address = MachineAddresses.parseIPv6(host) else { return false }
      return ipAddresses.contains(address)
    }
    let name = BundleManifest.lowercased(host)
    if dnsNames.contains(name) { return true }
    // A wildcard stands for the whole first label (RFC 6125, 6.4.3).
    guard let dot = name.utf8.firstIndex(of: ASCII.dot) else { return false }
    return dnsNames.contains("*" + name[dot...])
  }

  /// Returns whether the certificate allows a usage, `server` or `client`. One that lists no usage allows all.
  func allowsUsage(_ usage: String) -> Bool {
    // serverAuth is 1.3.6.1.5.5.7.3.1, and clientAuth ends in 2.
    usages.isEmpty || usages.contains([0x2b, 6, 1, 5, 5, 7, 3, usage == "client" ? 2 : 1])
  }

  /// Returns whether the certificate names the authority as its issuer. The signature is not verified.
  func isIssued(by authority: CertificateContent) -> Bool {
    guard encodedIssuer == authority.encodedSubject else { return false }
    guard let authorityKeyID, let actualKeyID = authority.subjectKeyID else { return true }
    return authorityKeyID == actualKeyID
  }

  /// Returns whether a private key in DER belongs to the certificate, or `true` for the keys of RFC 8410.
  func matches(privateKey: [UInt8]) -> Bool { ByteMatcher.contains(privateKey, subsequence: sharedKeyPart) }

  /// Stores the key identifier, names or usages in an extension, and ignores all other extensions.
  private mutating func readExtension(identifiedBy identifier: [UInt8], from value: inout DERReader) {
    let isStandardExtension = identifier.starts(with: [0x55, 0x1d]) && identifier.count == 3
    guard isStandardExtension else { return }
    switch identifier[2] {
    case ExtensionNumber.subjectKeyIdentifier:
      subjectKeyID = value.readElement(tag: Tag.octetString).map { Array($0.bytes) }
    case ExtensionNumber.authorityKeyIdentifier:
      var content = value.readElement(tag: Tag.sequence)
      authorityKeyID = content?.readElement(tag: Tag.keyIdentifier).map { Array($0.bytes) }
    case ExtensionNumber.subjectAlternativeName:
      guard var list = value.readElement(tag: Tag.sequence) else { return }
      while let tag = list.nextTag, let name = list.readElement(tag: tag) {
        if tag == Tag.dnsName {
          dnsNames.append(BundleManifest.lowercased(String(decoding: name.bytes, as: UTF8.self)))
        }
        if tag == Tag.ipAddress { ipAddresses.append(Array(name.bytes)) }
      }
    case ExtensionNumber.extendedKeyUsage:
      guard var list = value.readElement(tag: Tag.sequence) else { return }
      while let usage = list.readElement(tag: Tag.objectIdentifier) { usages.append(Array(usage.bytes)) }
    default:
      break
    }
  }

  /// Returns the bytes of a public key that its private key also contains: the RSA modulus, or the curve point.
  private static func sharedPart(ofPublicKey key: ArraySlice<UInt8>) -> [UInt8] {
    var reader = DERReader(key)
    if var numbers = reader.readElement(tag: Tag.sequence),
      let modulus = numbers.readElement(tag: Tag.integer)
    {
      return Array(modulus.bytes)
    }
    return Array(key)
  }
}
