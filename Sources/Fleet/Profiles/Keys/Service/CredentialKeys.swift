internal import FleetModel

/// The keys of a certificate or secret in a service's `credentials`.
enum CredentialKeys {
  static let variants: [ObjectSchema] = [
    ObjectSchema("a certificate", keys: [certificate, usage, localhost, paths]),
    ObjectSchema("a secret", keys: [secret, path]),
  ]

  static let certificate: Key<Name> = .init(
    "certificate", type: Grammar.name, isRequired: true,
    summary: "CA that issues the certificate, or a secret of kind given-certificate.", example: "cluster")

  static let usage: ListKey<CertificateUsage> = .init(
    "usage", of: Grammar.cases(), minimum: 1, summary: "What the certificate may be used for.",
    default: .values(["server", "client"], origin: "credential.usage"), example: "[server]")

  static let localhost: DefaultedKey<Bool> = .init(
    "localhost", type: Grammar.boolean,
    summary: "Adds localhost and 127.0.0.1 to the certificate, for clients on the node itself.",
    default: "false", example: "true")

  static let paths: Field = .init(
    "paths", type: .object(CertificatePathKeys.schema),
    summary: "Paths for the files. If set, the service reads them itself.",
    default: .described("files in `secrets-directory`, passed to the service as credentials"),
    example: "{certificate: /etc/store/tls.crt, key: /etc/store/tls.key, authority: /etc/store/ca.crt}")

  static let secret: Key<Name> = .init(
    "secret", type: Grammar.name, isRequired: true, summary: "Name of the secret in fleet.yaml.",
    example: "admin")

  static let path: Key<TargetPath> = .init(
    "path", type: Grammar.path, summary: "Path for the file. If set, the service reads it itself.",
    defaultDescription: "a file in `secrets-directory`, passed to the service as a credential",
    example: "/etc/store/password")
}
