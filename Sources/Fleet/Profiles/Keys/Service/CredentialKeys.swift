internal import FleetModel

/// `credentials`.
extension ServiceSchema {
  static let credentials = [
    ObjectSchema(
      "a certificate",
      [
        Field(
          "certificate", .scalar(Grammar.name), required: true,
          "CA that issues the certificate, or a secret of kind given-certificate.",
          example: "cluster"),
        Field(
          "usage", .list(.scalar(Grammar.choice(CertificateUsage.self)), minimum: 1),
          "What the certificate may be used for.", default: .value("[server, client]"), example: "[server]"),
        Field(
          "localhost", .scalar(Grammar.boolean),
          "Adds localhost and 127.0.0.1 to the certificate, for clients on the node itself.",
          default: .value("false"), example: "true"),
        Field(
          "paths",
          .object(
            ObjectSchema(
              "a set of certificate paths",
              [
                Field(
                  "certificate", .scalar(Grammar.path), required: true, "Path of the certificate.",
                  example: "/etc/store/tls.crt"),
                Field(
                  "key", .scalar(Grammar.path), required: true, "Path of the private key.",
                  example: "/etc/store/tls.key"),
                Field(
                  "authority", .scalar(Grammar.path),
                  "Path of the CA certificate. Required, except for a user-supplied certificate, which has none.",
                  example: "/etc/store/ca.crt"),
              ])), "Paths for the files. If set, the service reads them itself.",
          default: .described("files in `secrets-directory`, passed to the service as credentials"),
          example: "{certificate: /etc/store/tls.crt, key: /etc/store/tls.key, authority: /etc/store/ca.crt}"),
      ]),
    ObjectSchema(
      "a secret",
      [
        Field(
          "secret", .scalar(Grammar.name), required: true, "Name of the secret in fleet.yaml.",
          example: "admin"),
        Field(
          "path", .scalar(Grammar.path), "Path for the file. If set, the service reads it itself.",
          default: .described("a file in `secrets-directory`, passed to the service as a credential"),
          example: "/etc/store/password"),
      ]),
  ]
}
