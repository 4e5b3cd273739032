internal import Diagnostics
internal import Digests
public import FleetModel
public import SecretStore

/// A secret or certificate file that is sent to a node separately from its release.
public struct DeliveredFile: Sendable {
  public enum Role: Equatable, Sendable {
    /// A secret of fleet.yaml, or one file of it.
    case declared(Name, SecretDeclaration.Kind)
    /// A certificate of one of the fleet's CAs, or its key.
    case certificate(CertificateRequest)
    /// The certificates of a CA that the node trusts.
    case authority(Name)
    /// The private or public ssh host key.
    case hostKey
    /// A file that the build creates, or that combines secrets which are also delivered separately.
    case derived
  }

  /// The file's path on the node.
  public let path: String
  public var mode: UInt16 = 0o600
  public var role: Role = .derived
  /// The secret that the profile refers to, or `nil` if the build creates the file.
  public var reference: SecretReference?
  /// The source of the contents, or `nil` if the build creates the file.
  public var source: SecretSource?
  /// The file in the store of which this file is a copy.
  public var stored: SecretFile?
  /// The contents, or `nil` if they are not loaded or cannot be read.
  public var bytes: [UInt8]? {
    didSet { digest = bytes.map { SHA256.digest(of: $0).description } }
  }
  /// The SHA-256 digest of the contents, in hexadecimal.
  public var digest: String?

  /// The name for messages, which follows the profiles.
  public var name: String {
    switch role {
    case .declared(let name, _): name.description
    case .certificate(let request): "certificate \(request.name)"
    case .authority(let name): "CA \(name)"
    case .hostKey: "host key"
    case .derived: String(path.split(separator: "/").last ?? "")
    }
  }

  /// The name and kind of the secret, if fleet.yaml declares it.
  public var declaration: (name: Name, kind: SecretDeclaration.Kind)? {
    if case .declared(let name, let kind) = role { (name, kind) } else { nil }
  }

  /// The key under which the node keeps the file's values. A host key has none: it is never replaced, and
  /// so needs no copy.
  public var historyKey: SecretHistory.Key? { role == .hostKey ? nil : stored?.path }
}

extension DeliveredFile {
  /// Describes a secret or certificate file that a node's profile asks for, without loading its contents.
  init(_ delivery: Delivery, of node: Name, declaredSecrets: [Name: SecretDeclaration]) {
    let reference = delivery.reference
    self.init(
      path: delivery.path.value.description, mode: delivery.mode.bits, reference: reference,
      source: SecretSource(reference, of: node),
      stored: SecretFile(reference, of: node))
    switch reference {
    case .secret(let name, _), .passphrase(let name, _):
      role = .declared(name, declaredSecrets[name]?.kind.value ?? .given)
    case .givenCertificate(let name, _), .givenKey(let name, _): role = .declared(name, .givenCertificate)
    case .certificate(let request), .certificateKey(let request): role = .certificate(request)
    case .authorityCertificate(let name): role = .authority(name)
    case .hostKey, .hostPublicKey: role = .hostKey
    case .clusterConfig, .variables: break
    }
  }

  /// Returns the command line that creates this file or puts it into the store.
  public func supplyCommand(for node: Name, in fleet: Fleet, suggestions: CommandSuggestions) -> String {
    reference.map { fleet.command(supplying: $0, on: node).description } ?? suggestions.command(.build)
  }

  var isCertificate: Bool { role != .hostKey && stored?.isPrivate == false }
}

extension Sequence<DeliveredFile> {
  /// The distinct names of the files, sorted.
  public var names: [String] { Set(map(\.name)).sorted() }
}
