internal import Diagnostics
internal import Digests
public import FleetModel
public import SecretStore

/// A file that a node gets beside its release.
public struct DeliveredFile: Sendable {
  public enum Role: Equatable, Sendable {
    /// A secret of fleet.yaml, or one file of it.
    case declared(Name, SecretDeclaration.Kind)
    /// A certificate of one of the fleet's CAs, or its key.
    case certificate(CertificateRequest)
    case authority(Name)
    /// Either half.
    case hostKey
    /// Made by the build, or of secrets that the node also gets in files of their own.
    case derived
  }

  /// On the node.
  public let path: String
  public var mode: UInt16 = 0o600
  public var role = Role.derived
  /// Both `nil` for what the build makes.
  public var reference: SecretReference?
  public var source: SecretSource?
  /// The file of the store that it is a copy of.
  public var stored: SecretFile?
  /// `nil` until it is read, and if it cannot be.
  public var bytes: [UInt8]? {
    didSet { digest = bytes.map { SHA256.digest(of: $0).description } }
  }
  public var digest: String?

  /// What the profiles call it.
  public var name: String {
    switch role {
    case .declared(let name, _): name.description
    case .certificate(let request): "certificate \(request.name)"
    case .authority(let name): "CA \(name)"
    case .hostKey: "host key"
    case .derived: String(path.split(separator: "/").last ?? "")
    }
  }

  public var declaration: (name: Name, kind: SecretDeclaration.Kind)? {
    if case .declared(let name, let kind) = role { (name, kind) } else { nil }
  }

  /// Under which the node keeps its values. A host key is never replaced, and so needs no copy.
  public var historyKey: SecretHistory.Key? { role == .hostKey ? nil : stored?.path }
}

extension DeliveredFile {
  init(_ delivery: Delivery, of node: Name, declared: [Name: SecretDeclaration]) {
    let reference = delivery.reference
    self.init(
      path: delivery.path.value.description, mode: delivery.mode.bits, reference: reference,
      source: SecretSource(reference, of: node),
      stored: SecretFile(reference, of: node))
    switch reference {
    case .secret(let name, _): role = .declared(name, declared[name]?.kind.value ?? .given)
    case .givenCertificate(let name, _), .givenKey(let name, _): role = .declared(name, .givenCertificate)
    case .certificate(let request), .certificateKey(let request): role = .certificate(request)
    case .authorityCertificate(let name): role = .authority(name)
    case .hostKey, .hostPublicKey: role = .hostKey
    case .clusterConfig, .variables: break
    }
  }

  /// The command that creates it, or puts it into the store.
  public func supplyCommand(for node: Name, in fleet: Fleet, suggestions: CommandSuggestions) -> String {
    reference.map { fleet.command(supplying: $0, on: node).description } ?? suggestions.command(.build)
  }

  var isCertificate: Bool { role != .hostKey && stored?.isPrivate == false }
}

extension Sequence<DeliveredFile> {
  /// Each name once, in order.
  public var names: [String] { Set(map(\.name)).sorted() }
}
