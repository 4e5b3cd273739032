internal import Diagnostics
public import FleetModel

/// One value of a secret that the profiles declare: the fleet's, or one node's.
public struct DeclaredSecret: Sendable {
  public let declaration: SecretDeclaration
  public let node: Name?
  private let fleet: Name

  public init(_ declaration: SecretDeclaration, of node: Name?, in fleet: Name) {
    (self.declaration, self.node, self.fleet) = (declaration, node, fleet)
  }

  public var name: Name { declaration.name.value }
  public var kind: SecretDeclaration.Kind { declaration.kind.value }

  /// Its private file.
  public var file: SecretFile {
    kind == .givenCertificate ? pair.key : node.map { .own(name, of: $0) } ?? .shared(name)
  }

  /// All its files, the private one first.
  public var files: [SecretFile] { kind == .givenCertificate ? [pair.key, pair.certificate] : [file] }

  /// The files of a given certificate.
  public var pair: SecretFile.Pair { SecretFile.givenCertificate(name, of: node) }

  /// What gives it a new value.
  public var command: String { declaration.command(in: fleet, on: node).description }
}
