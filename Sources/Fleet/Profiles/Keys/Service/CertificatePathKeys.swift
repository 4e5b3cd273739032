internal import FleetModel

/// The keys of a certificate's `paths`.
enum CertificatePathKeys {
  static let schema: ObjectSchema = .init("a set of certificate paths", keys: [certificate, key, authority])

  static let certificate: Key<TargetPath> = .init(
    "certificate", type: Grammar.path, isRequired: true, summary: "Path of the certificate.",
    example: "/etc/store/tls.crt")

  static let key: Key<TargetPath> = .init(
    "key", type: Grammar.path, isRequired: true, summary: "Path of the private key.",
    example: "/etc/store/tls.key")

  static let authority: Key<TargetPath> = .init(
    "authority", type: Grammar.path,
    summary: "Path of the CA certificate. Required, except for a user-supplied certificate, which has none.",
    example: "/etc/store/ca.crt")
}
