internal import Digests
internal import Encodings
internal import FleetModel
internal import SecretStore

/// What a node gets in place of its secrets in the fleet's test: texts, and orders for nix/vm-secrets.nix. Nothing comes
/// from the secret store.
struct ThrowAwayFiles {
  let node: Node
  let fleet: Fleet

  /// - Parameter clusterConfig: The text of that file, without anything private.
  func list(clusterConfig: [UInt8]?) throws(SecretError) -> [JSONValue] {
    let password: TargetPath? = node.access.consolePassword?.path
    var files: [JSONValue] = []
    for delivery in node.deliveries where delivery.path.value != password {
      guard let content = try content(of: delivery.reference) else { continue }
      files.append(Self.file(delivery.path.value, mode: delivery.mode.bits, content))
    }
    // No password has this hash.
    if let password { files.append(Self.file(password, mode: 0o600, Self.text(Array("!\n".utf8)))) }
    if let path = node.clusterConfig?.path.value, let clusterConfig {
      files.append(Self.file(path, mode: 0o600, Self.text(clusterConfig)))
    }
    return files
  }

  private static func file(_ path: TargetPath, mode: UInt16, _ content: JSONValue.Member) -> JSONValue {
    let members: [JSONValue.Member] = [
      .init("path", .string(path.description)), .init("mode", .string("0" + String(mode, radix: 8))), content,
    ]
    return .object(members)
  }

  private static func text(_ bytes: [UInt8]) -> JSONValue.Member {
    JSONValue.Member("text", .string(String(decoding: bytes, as: UTF8.self)))
  }

  private func content(of reference: SecretReference) throws(SecretError) -> JSONValue.Member? {
    switch reference {
    case .secret(let name, let scope): return Self.text(dummy(name, scope))
    case .variables(let variables):
      var bytes: [UInt8] = []
      for variable in variables {
        let source: SecretSource? = SecretSource(.variables([variable]), of: node.name.value)
        bytes += try source?.read(through: { _ in dummy(variable.secret, variable.scope) }) ?? []
      }
      return Self.text(bytes)
    case .authorityCertificate(let name): return .init("certificate", authority(name).certificate)
    case .certificate(let request): return .init("certificate", issued(request).certificate)
    case .certificateKey(let request): return .init("key", issued(request).key)
    case .givenCertificate(let name, let scope): return .init("certificate", given(name, scope).certificate)
    case .givenKey(let name, let scope): return .init("key", given(name, scope).key)
    // sshd makes its own key.
    case .hostKey, .hostPublicKey, .clusterConfig: return nil
    // Only an installer gets this.
    case .passphrase: return nil
    }
  }

  private func identity(_ name: Name, _ scope: SecretDeclaration.Scope) -> String {
    scope == .node ? "secret.\(name).\(node.name.value)" : "secret.\(name)"
  }

  /// It has the form of its kind, which a program may check.
  private func dummy(_ name: Name, _ scope: SecretDeclaration.Scope) -> [UInt8] {
    let digits: String = SHA256.digest(of: Array(identity(name, scope).utf8)).description
    let short: String = "test-dummy-\(digits.prefix(21))"
    let text: String =
      switch fleet.secrets[name]?.kind.value {
      case .hex32: digits + "\n"
      case .password: short + "\n"
      case .key32: short
      case .given, .givenCertificate, nil: "test-dummy-\(name)"
      }
    return Array(text.utf8)
  }

  private func authority(_ name: Name) -> KeyPair {
    KeyPair(
      id: "authority.\(name)", algorithm: fleet.authorities[name]?.key.value ?? .ecdsaP256,
      subject: "test CA \(name)",
      extensions: ["basicConstraints=critical,CA:TRUE", "keyUsage=critical,keyCertSign"], issuer: nil)
  }

  private func issued(_ request: CertificateRequest) -> KeyPair {
    let issuer: KeyPair = authority(request.authority)
    return KeyPair(
      id: "node.\(node.name.value).\(request.authority).\(request.name)", algorithm: issuer.algorithm,
      subject: request.names.first ?? request.name,
      extensions: Self.extensions(request.usages, request.names + request.addresses.map(\.description)),
      issuer: issuer.certificate)
  }

  private func given(_ name: Name, _ scope: SecretDeclaration.Scope) -> KeyPair {
    let names: [String] = fleet.secrets[name]?.names.map(\.value) ?? []
    return KeyPair(
      id: identity(name, scope), algorithm: .ecdsaP256, subject: "test dummy",
      extensions: Self.extensions(CertificateUsage.allCases, names), issuer: nil)
  }

  private static func extensions(_ usages: [CertificateUsage], _ names: [String]) -> [String] {
    let purposes: [String] = usages.map { "\($0.rawValue)Auth" }
    let tagged: [String] = names.map { IPAddress($0) == nil ? "DNS:\($0)" : "IP:\($0)" }
    return [
      "basicConstraints=CA:FALSE", "extendedKeyUsage=\(purposes.joined(separator: ","))",
      "subjectAltName=\(tagged.isEmpty ? "DNS:localhost" : tagged.joined(separator: ","))",
    ]
  }
}

/// A key and its certificate, which openssl makes when the test is built.
private struct KeyPair {
  let id: String
  let algorithm: Authority.Key
  let subject: String
  /// As in x509v3_config(5).
  let extensions: [String]
  let issuer: JSONValue?

  var key: JSONValue { .object(["id": .string(id), "algorithm": .string(algorithm.rawValue)]) }

  var certificate: JSONValue {
    // A common name has at most 64 characters.
    .object([
      "id": .string(id), "algorithm": .string(algorithm.rawValue),
      "subject": .string(String(subject.prefix(64))), "extensions": .strings(extensions), "issuer": issuer,
    ])
  }
}
