/// The validity period of an X.509 certificate (RFC 5280, 4.1), in seconds since 1970.
struct CertificateValidity {
  private static let integerTag: UInt8 = 0x02
  private static let sequenceTag: UInt8 = 0x30
  private static let versionTag: UInt8 = 0xa0

  var notBefore: Int
  var notAfter: Int

  /// Reads the period from a DER-encoded certificate, or returns `nil` if the bytes are not one.
  init?(der: [UInt8]) {
    var reader = DERReader(der[...])
    guard var certificate = reader.readElement(tag: Self.sequenceTag),
      var fields = certificate.readElement(tag: Self.sequenceTag)
    else { return nil }
    // The optional version, the serial number, the signature algorithm and the issuer precede the period.
    if fields.nextTag == Self.versionTag { _ = fields.readElement(tag: Self.versionTag) }
    guard fields.readElement(tag: Self.integerTag) != nil,
      fields.readElement(tag: Self.sequenceTag) != nil,
      fields.readElement(tag: Self.sequenceTag) != nil,
      var period = fields.readElement(tag: Self.sequenceTag),
      let notBefore = period.readTime(), let notAfter = period.readTime()
    else { return nil }
    self.notBefore = notBefore
    self.notAfter = notAfter
  }
}
