internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The stage that turns a service's `credentials` into the files that its node gets, and the paths at which it reads them.
struct CredentialResolution {
  typealias Entry = (name: Sourced<Name>, node: YAMLNode)

  private let serviceName: Name
  private let unit: String
  private let user: AccountName?
  private let secretsDirectory: TargetPath
  /// Whether the service reads files of its own, and not systemd's copies. It has no unit, or a package's unit that may start
  /// as root, whose credentials its user could not read.
  private let readsDirectly: Bool
  private var resolved: ResolvedCredentials = .init()

  /// Returns the files and paths for the entries of `credentials`.
  static func resolve(
    _ entries: [Entry], for evaluation: Evaluation, secretsDirectory: TargetPath, names: CertificateNames
  ) -> ResolvedCredentials {
    guard !entries.isEmpty else { return ResolvedCredentials() }
    var resolution = CredentialResolution(service: evaluation.service, secretsDirectory: secretsDirectory)
    let (authorities, secrets) = (evaluation.context.fleet.authorities, evaluation.context.fleet.secrets)
    for entry in entries {
      let certificate = entry.node[CredentialKeys.certificate]
      guard let source = certificate ?? entry.node[CredentialKeys.secret] else { continue }
      if let secret = secrets[source.value], secret.kind.value == .givenCertificate {
        resolution.addGivenCertificate(secret, as: entry)
      } else if certificate == nil, let secret = secrets[source.value] {
        resolution.addSecret(secret, as: entry)
      } else if certificate == nil {
        resolution.addUnknownSecret(source, as: entry, among: secrets)
      } else if authorities[source.value] == nil {
        let given = secrets.filter { $0.value.kind.value == .givenCertificate }.keys
        resolution.addUnknownAuthority(source, as: entry, known: Array(authorities.keys) + given)
      } else {
        let (node, isOnlyAuthority) = (evaluation.entry.name.value, authorities.count == 1)
        let request = makeRequest(
          named: isOnlyAuthority ? node.description : "\(node)-\(source.value)", to: source.value,
          from: entry.node,
          names: names)
        resolution.addCertificate(request, as: entry, isOnlyAuthority: isOnlyAuthority)
      }
    }
    return resolution.resolved
  }

  private init(service: Service, secretsDirectory: TargetPath) {
    serviceName = service.name.value
    unit = service.unit
    user = service.user
    readsDirectly = user == nil ? service.isFilesOnly : !service.isGenerated
    self.secretsDirectory = secretsDirectory
  }

  /// Returns the request for a certificate of the node, with the usages and names that the credential asks for.
  private static func makeRequest(
    named name: String, to authority: Name, from node: YAMLNode, names: CertificateNames
  ) -> CertificateRequest {
    let usages = node[CredentialKeys.usage].map(\.value)
    var request = CertificateRequest(
      authority: authority, name: name,
      usages: CertificateUsage.allCases.filter(usages.contains).sorted { $0.rawValue < $1.rawValue },
      names: names.hostNames, addresses: names.addresses)
    if node[CredentialKeys.localhost].value {
      request.names = Set(request.names + ["localhost"]).sorted()
      request.addresses = Set(request.addresses + [.v4(0x7f00_0001)]).sorted()
    }
    return request
  }

  /// Adds a certificate that one of the fleet's authorities issues, with its key and the authority's certificate.
  private mutating func addCertificate(_ request: CertificateRequest, as entry: Entry, isOnlyAuthority: Bool)
  {
    let paths = entry.node[CredentialKeys.paths]
    if let paths, !paths.contains(CertificatePathKeys.authority) {
      resolved.report.add(
        Diagnostic(
          ProfileRules.missingKey, "a set of certificate paths needs authority", at: paths.span,
          help: "add `authority`: path of the CA certificate"))
    }
    let authorityName = isOnlyAuthority ? "ca.crt" : "\(request.authority)-ca.crt"
    let certificate = placeFile(
      request.name + ".crt", at: paths?[CertificatePathKeys.certificate], for: entry, suffix: ".crt")
    let key = placeFile(
      request.name + ".key", at: paths?[CertificatePathKeys.key], for: entry, suffix: ".key")
    let authority = placeFile(
      authorityName, at: paths?[CertificatePathKeys.authority], for: entry, suffix: ".ca")
    addDelivery(of: .certificate(request), to: certificate)
    addDelivery(of: .certificateKey(request), to: key)
    addDelivery(of: .authorityCertificate(request.authority), to: authority)
    resolved.paths[entry.name.value] = .init(
      certificate: certificate?.readPath, key: key?.readPath, authority: authority?.readPath)
  }

  /// Adds a certificate that the user supplies, with its key, and reports the keys that only suit an issued one.
  private mutating func addGivenCertificate(_ secret: SecretDeclaration, as entry: Entry) {
    let (name, scope, paths) = (secret.name.value, secret.scope.value, entry.node[CredentialKeys.paths])
    let helpForKey = [
      CredentialKeys.usage.name: "remove it: the certificate's issuer decides that",
      CredentialKeys.localhost.name: "remove it: the certificate's issuer decides that",
      CertificatePathKeys.authority.name: "remove it: the chain is part of the certificate's file",
      CredentialKeys.path.name: "write {certificate: \(name), paths: {certificate: PATH, key: PATH}}",
    ]
    for written in entry.node.entries + (paths?.entries ?? []) {
      guard let help = helpForKey[written.key] else { continue }
      resolved.report.add(
        Diagnostic(
          ProfileRules.contradiction,
          "\(written.key) does not work with the user-supplied certificate \(name)",
          at: written.keySpan, help: help))
    }
    let certificate = placeFile(
      "given.\(name).crt", at: paths?[CertificatePathKeys.certificate], for: entry, suffix: ".crt")
    let key = placeFile("given.\(name).key", at: paths?[CertificatePathKeys.key], for: entry, suffix: ".key")
    addDelivery(of: .givenCertificate(name, scope), to: certificate)
    addDelivery(of: .givenKey(name, scope), to: key)
    resolved.paths[entry.name.value] = .init(
      certificate: certificate?.readPath, key: key?.readPath, declaration: secret)
  }

  /// Adds the file of a secret, such as a password.
  private mutating func addSecret(_ secret: SecretDeclaration, as entry: Entry) {
    let file = placeFile(
      secret.name.value.description, at: entry.node[CredentialKeys.path], for: entry, suffix: "")
    addDelivery(of: .secret(secret.name.value, secret.scope.value), to: file)
    resolved.paths[entry.name.value] = .init(
      secret: file?.readPath, declaration: secret, delivered: file?.path.value)
  }

  /// Reports a secret that the fleet lacks. The credential gets an empty path, so that references to it add no errors.
  private mutating func addUnknownSecret(
    _ name: Sourced<Name>, as entry: Entry, among secrets: [Name: SecretDeclaration]
  ) {
    resolved.report.add(.undeclaredSecret(name, among: secrets))
    resolved.paths[entry.name.value] = .init(secret: "")
  }

  /// Reports an authority that the fleet lacks. The credential gets empty paths, so that references to it add no errors.
  private mutating func addUnknownAuthority(_ name: Sourced<Name>, as entry: Entry, known: [Name]) {
    let nearest = Suggestion.nearest(to: name.value.description, in: known.map(\.description).sorted())
    resolved.report.add(
      Diagnostic(
        MeaningRules.unknownAuthority, "no certificate authority named \(name.value)", at: name.span,
        help: nearest.map { "did you mean \($0)?" } ?? "declare it in fleet.yaml"))
    resolved.paths[entry.name.value] = .init(certificate: "", key: "", authority: "")
  }

  /// Where one file of a credential is on the node.
  private struct FilePlace {
    /// The path to which the file is delivered.
    let path: Sourced<TargetPath>
    /// The path at which the service reads it: the same one, or that of systemd's copy.
    let readPath: String
    /// The name of systemd's copy, or `nil` if the service reads the file itself.
    let systemdID: Sourced<String>?
  }

  /// Returns where a file goes: to the path that the profile gives, or else into the secrets directory as `fileName`.
  ///
  /// - Parameter suffix: What follows the credential's name in the name of systemd's copy.
  private func placeFile(
    _ fileName: String, at explicitPath: Sourced<TargetPath>?, for entry: Entry, suffix: String
  ) -> FilePlace? {
    let path =
      explicitPath
      ?? secretsDirectory.appending(readsDirectly ? "\(serviceName).\(fileName)" : fileName).map {
        Sourced($0, .standard("secrets-directory"))
      }
    guard let path else { return nil }
    if explicitPath != nil || readsDirectly {
      return FilePlace(path: path, readPath: path.value.description, systemdID: nil)
    }
    let id = entry.name.map { $0.description + suffix }
    return FilePlace(path: path, readPath: Credential.directory(of: unit) + id.value, systemdID: id)
  }

  /// Adds a file that the node must get. It belongs to the service's user if the service reads it itself, and else to root.
  private mutating func addDelivery(of reference: SecretReference, to place: FilePlace?) {
    guard let place else { return }
    resolved.deliveries.append(
      Delivery(
        reference: reference, path: place.path, mode: FileMode(reference.isPrivate ? 0o600 : 0o644),
        owner: place.systemdID == nil ? user ?? .root : .root, hasOwnPath: place.path.span != nil))
    if let id = place.systemdID {
      resolved.systemdCredentials.append(Credential(id: id, path: place.path.value))
    }
  }
}
