internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `credentials`.
extension ServiceSchema {
  static let credentials = [
    ObjectSchema(
      "a certificate",
      [
        Field(
          "certificate", .scalar(Grammar.name), required: true, "CA that issues the certificate.",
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
                  "authority", .scalar(Grammar.path), required: true, "Path of the CA certificate.",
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

extension ServiceResolution {
  mutating func credentials(
    nodeRequestName: (Name) -> String, altNames: (names: [String], addresses: [IPAddress])
  ) {
    let unit = evaluation.service.unitName.value + ".service"
    let authorities = evaluation.context.fleet.authorities
    for (name, node) in template.credentials {
      if let authority = node.sourced("certificate", Name.init) {
        guard authorities[authority.value] != nil else {
          unknownName(
            MeaningRules.unknownAuthority, "certificate authority", authority, Array(authorities.keys))
          // References to it are right: only what they lead to is not.
          evaluation.credentialPaths[name.value] = Evaluation.CredentialPaths(
            certificate: "", key: "", authority: "")
          continue
        }
        let usages = node.list("usage", CertificateUsage.init(rawValue:)).map(\.value)
        var request = CertificateRequest(
          authority: authority.value, name: nodeRequestName(authority.value),
          usages: CertificateUsage.allCases.filter { usages.isEmpty || usages.contains($0) }.sorted {
            $0.rawValue < $1.rawValue
          },
          names: altNames.names, addresses: altNames.addresses)
        if node["localhost"]?.scalarText.flatMap(Grammar.truth) == true {
          request.names = Set(request.names + ["localhost"]).sorted()
          request.addresses = Set(request.addresses + [.v4(0x7f00_0001)]).sorted()
        }
        take(request, named: name, node, unit: unit, isOnlyAuthority: authorities.count == 1)
      } else if let secret = node.sourced("secret", Name.init) {
        guard let declaration = evaluation.context.fleet.secrets[secret.value] else {
          unknownName(
            MeaningRules.unknownSecret, "secret", secret, Array(evaluation.context.fleet.secrets.keys))
          evaluation.credentialPaths[name.value] = Evaluation.CredentialPaths(secret: "")
          continue
        }
        take(.secret(secret.value, declaration.scope.value), named: name, node, unit: unit, secret: secret)
      }
    }
  }

  private mutating func take(
    _ request: CertificateRequest, named name: Sourced<Name>, _ node: YAMLNode, unit: String,
    isOnlyAuthority: Bool
  ) {
    let authorityFile = isOnlyAuthority ? "ca.crt" : "\(request.authority)-ca.crt"
    let parts: [(part: String, suffix: String, file: String, reference: SecretReference)] = [
      ("certificate", "crt", request.name + ".crt", .certificate(request)),
      ("key", "key", request.name + ".key", .certificateKey(request)),
      ("authority", "ca", authorityFile, .authorityCertificate(request.authority)),
    ]
    var paths = Evaluation.CredentialPaths()
    for part in parts {
      let own = node["paths"]?.sourced(part.part, TargetPath.init)
      let standard = secretsDirectory.appending(part.file).map {
        Sourced($0, Origin.standard("secrets-directory"))
      }
      guard let path = own ?? standard else { continue }
      let seen = deliver(
        part.reference, to: path, id: name.value.description + "." + part.suffix, name: name, unit: unit,
        isOwn: own != nil)
      switch part.part {
      case "certificate": paths.certificate = seen
      case "key": paths.key = seen
      default: paths.authority = seen
      }
    }
    evaluation.credentialPaths[name.value] = paths
  }

  private mutating func take(
    _ reference: SecretReference, named name: Sourced<Name>, _ node: YAMLNode, unit: String,
    secret: Sourced<Name>
  ) {
    let own = node.sourced("path", TargetPath.init)
    let standard = secretsDirectory.appending(secret.value.description).map {
      Sourced($0, Origin.standard("secrets-directory"))
    }
    guard let path = own ?? standard else { return }
    let seen = deliver(
      reference, to: path, id: name.value.description, name: name, unit: unit, isOwn: own != nil)
    evaluation.credentialPaths[name.value] = Evaluation.CredentialPaths(secret: seen)
  }

  /// Delivers a file and returns the path by which the service reads it: its own, or systemd's copy.
  private mutating func deliver(
    _ reference: SecretReference, to path: Sourced<TargetPath>, id: String, name: Sourced<Name>, unit: String,
    isOwn: Bool
  ) -> String {
    var owner = AccountName.root
    if isOwn, case .account(let account) = evaluation.service.identity { owner = account.value }
    deliveries.append(
      Delivery(
        reference: reference, path: path, mode: FileMode(reference.isPrivate ? 0o600 : 0o644), owner: owner))
    evaluation.service.secretPaths.append(path.value)
    if isOwn { return path.value.description }
    evaluation.service.credentials.append(Credential(id: Sourced(id, name.origin), path: path.value))
    return "/run/credentials/\(unit)/\(id)"
  }

  private mutating func unknownName(_ rule: Rule, _ kind: String, _ name: Sourced<Name>, _ known: [Name]) {
    let nearest = Suggestion.nearest(to: name.value.description, in: known.map(\.description).sorted())
    evaluation.add(
      Diagnostic(
        rule, "no \(kind) named \(name.value)", at: name.span,
        help: nearest.map { "did you mean \($0)?" } ?? "declare it in fleet.yaml"))
  }
}
