internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// From a service's `credentials` to the files that its node gets.
extension ServiceResolution {
  private typealias Entry = (name: Sourced<Name>, node: YAMLNode)

  mutating func credentials(
    nodeRequestName: (Name) -> String, altNames: (names: [String], addresses: [IPAddress])
  ) {
    let (authorities, secrets) = (evaluation.context.fleet.authorities, evaluation.context.fleet.secrets)
    for entry in template.credentials {
      let (name, node) = entry
      guard let source = node.sourced("certificate", Name.init) ?? node.sourced("secret", Name.init) else {
        continue
      }
      let paths: Evaluation.CredentialPaths
      if let secret = secrets[source.value], secret.kind.value == .givenCertificate {
        paths = take(givenCertificate: secret, entry)
      } else if node["certificate"] == nil, let secret = secrets[source.value] {
        paths = take(secret, entry)
      } else if node["certificate"] == nil {
        unknownName(MeaningRules.unknownSecret, "secret", source, Array(secrets.keys))
        // References to it are right: only what they lead to is not.
        paths = Evaluation.CredentialPaths(secret: "")
      } else if authorities[source.value] == nil {
        let given = secrets.filter { $0.value.kind.value == .givenCertificate }.keys
        unknownName(
          MeaningRules.unknownAuthority, "certificate authority", source, Array(authorities.keys) + given)
        paths = Evaluation.CredentialPaths(certificate: "", key: "", authority: "")
      } else {
        let usages = node.list("usage", CertificateUsage.init(rawValue:)).map(\.value)
        var request = CertificateRequest(
          authority: source.value, name: nodeRequestName(source.value),
          usages: CertificateUsage.allCases.filter { usages.isEmpty || usages.contains($0) }.sorted {
            $0.rawValue < $1.rawValue
          },
          names: altNames.names, addresses: altNames.addresses)
        if node["localhost"]?.scalarText.flatMap(Grammar.truth) == true {
          request.names = Set(request.names + ["localhost"]).sorted()
          request.addresses = Set(request.addresses + [.v4(0x7f00_0001)]).sorted()
        }
        paths = take(request, entry, isOnlyAuthority: authorities.count == 1)
      }
      evaluation.credentialPaths[name.value] = paths
      evaluation.service.secretReadings[name.value] = paths.delivered
    }
  }

  private mutating func take(_ request: CertificateRequest, _ entry: Entry, isOnlyAuthority: Bool)
    -> Evaluation.CredentialPaths
  {
    let own = entry.node["paths"]
    if let own, own["authority"] == nil {
      evaluation.add(
        Diagnostic(
          ProfileRules.missingKey, "a set of certificate paths needs authority", at: own.span,
          help: "add `authority`: path of the CA certificate"))
    }
    let authority = isOnlyAuthority ? "ca.crt" : "\(request.authority)-ca.crt"
    return Evaluation.CredentialPaths(
      certificate: deliver(
        .certificate(request), to: own?["certificate"], or: request.name + ".crt", entry, ".crt"),
      key: deliver(.certificateKey(request), to: own?["key"], or: request.name + ".key", entry, ".key"),
      authority: deliver(
        .authorityCertificate(request.authority), to: own?["authority"], or: authority, entry, ".ca"))
  }

  private mutating func take(givenCertificate secret: SecretDeclaration, _ entry: Entry)
    -> Evaluation.CredentialPaths
  {
    let (name, scope, own) = (secret.name.value, secret.scope.value, entry.node["paths"])
    let helps = [
      "usage": "remove it: the certificate's issuer decides that",
      "localhost": "remove it: the certificate's issuer decides that",
      "authority": "remove it: the chain is part of the certificate's file",
      "path": "write {certificate: \(name), paths: {certificate: PATH, key: PATH}}",
    ]
    for key in entry.node.entries + (own?.entries ?? []) {
      guard let help = helps[key.key] else { continue }
      evaluation.add(
        Diagnostic(
          ProfileRules.contradiction, "\(key.key) does not work with the user-supplied certificate \(name)",
          at: key.keySpan, help: help))
    }
    return Evaluation.CredentialPaths(
      certificate: deliver(
        .givenCertificate(name, scope), to: own?["certificate"], or: "given.\(name).crt", entry, ".crt"),
      key: deliver(.givenKey(name, scope), to: own?["key"], or: "given.\(name).key", entry, ".key"),
      declaration: secret)
  }

  private mutating func take(_ secret: SecretDeclaration, _ entry: Entry) -> Evaluation.CredentialPaths {
    let (name, own) = (secret.name.value, entry.node["path"])
    return Evaluation.CredentialPaths(
      secret: deliver(.secret(name, secret.scope.value), to: own, or: "\(name)", entry, ""),
      declaration: secret,
      delivered: path(own, or: "\(name)")?.value)
  }

  /// Whether the service reads files of its own, and not systemd's copies. It has no unit, or a package's unit that may start
  /// as root, whose credentials its user could not read.
  private var readsDirectly: Bool {
    evaluation.service.user == nil ? evaluation.service.isFilesOnly : !evaluation.service.isGenerated
  }

  private func path(_ own: YAMLNode?, or file: String) -> Sourced<TargetPath>? {
    own?.sourced(TargetPath.init)
      ?? secretsDirectory.appending(readsDirectly ? "\(evaluation.service.name.value).\(file)" : file).map {
        Sourced($0, Origin.standard("secrets-directory"))
      }
  }

  /// Delivers a file and returns the path by which the service reads it: its own, or systemd's copy.
  ///
  /// - Parameter suffix: Follows the credential's name in that of systemd's copy.
  private mutating func deliver(
    _ reference: SecretReference, to own: YAMLNode?, or file: String, _ entry: Entry, _ suffix: String
  ) -> String? {
    guard let path = path(own, or: file) else { return nil }
    let isDirect = own != nil || readsDirectly
    deliver(reference, to: path, owner: isDirect ? evaluation.service.user ?? .root : .root)
    if isDirect { return path.value.description }
    let id = entry.name.map { $0.description + suffix }
    evaluation.service.credentials.append(Credential(id: id, path: path.value))
    return Credential.directory(of: evaluation.service.unit) + id.value
  }

  /// Delivers a file whose change restarts the service.
  mutating func deliver(_ reference: SecretReference, to path: Sourced<TargetPath>, owner: AccountName) {
    deliveries.append(
      Delivery(
        reference: reference, path: path, mode: FileMode(reference.isPrivate ? 0o600 : 0o644), owner: owner))
    evaluation.service.secretPaths.append(path.value)
  }

  private mutating func unknownName(_ rule: Rule, _ kind: String, _ name: Sourced<Name>, _ known: [Name]) {
    let nearest = Suggestion.nearest(to: name.value.description, in: known.map(\.description).sorted())
    evaluation.add(
      Diagnostic(
        rule, "no \(kind) named \(name.value)", at: name.span,
        help: nearest.map { "did you mean \($0)?" } ?? "declare it in fleet.yaml"))
  }
}
