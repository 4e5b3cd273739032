public import Diagnostics
public import FleetModel
internal import SecretGeneration
public import SecretStore

/// What the profiles of a fleet ask of its store.
public struct FleetSecrets: Sendable {
  @Indirect public private(set) var fleet: Fleet
  /// The directory of its `fleet.yaml`.
  let profiles: String
  private var nodes: [NodeSecrets] = []
  /// Nodes that get their host key from the store.
  private(set) var hosts: [HostKeyPins.Host] = []
  /// All nodes.
  private(set) var machines: [HostKeyPins.Host] = []
  private(set) var nixOSNodes: Set<Name> = []
  /// The lines of `access` with a key.
  private(set) var logins: Set<Login> = []
  /// For each secret whose value is in a variable, one such variable.
  private(set) var variables: [Name: VariableName] = [:]
  /// For each secret whose value is in a line of a file, one such file.
  private(set) var lines: [Name: TargetPath] = [:]
  /// Whether a voter has an address that is reserved for documentation. `deploy` then refuses every node.
  private(set) var hasPlaceholderVoter = false
  private(set) var diskPassphrases = Set<Name>()

  struct Login: Hashable {
    let line: String
    let span: Span?
    /// `nil` for one of `authorized-keys`.
    let admin: AccountName?
  }

  public init(_ fleet: Fleet, profiles: String) { (self.fleet, self.profiles) = (fleet, profiles) }

  public mutating func add(_ node: Node) {
    nodes.append(NodeSecrets(node))
    if node.deliveries.contains(where: { $0.reference == .hostKey }) { hosts.append(HostKeyPins.Host(node)) }
    machines.append(HostKeyPins.Host(node))
    if node.target.isNixOS { nixOSNodes.insert(node.name.value) }
    logins.formUnion(node.access.authorizedKeys.map { Login(line: $0.value, span: $0.span, admin: nil) })
    for admin in node.access.admins {
      logins.formUnion(admin.keys.map { Login(line: $0.value, span: $0.span, admin: admin.name.value) })
    }
    for service in node.services { addUses(by: service, on: node) }
    if node.memberships.contains(where: \.votes),
      node.addresses.contains(where: \.address.value.isDocumentation)
    {
      hasPlaceholderVoter = true
    }
    diskPassphrases.formUnion(node.diskSecrets.map(\.secret.value))
  }

  private mutating func addUses(by service: Service, on node: Node) {
    for variable in (service.secretEnvironment?.variables ?? []) + service.tasks.flatMap(\.secretVariables) {
      variables[variable.secret] = variable.name
    }
    for file in service.files {
      for secret in file.secrets {
        guard let name = node.deliveries.first(where: { $0.path.value == secret.path })?.reference.declared
        else { continue }
        lines[name] = file.path.value
      }
    }
  }

  var name: Name { fleet.name.value }

  var request: MintingRequest { MintingRequest(fleet: fleet, nodes: nodes, hasReleaseKey: true) }

  /// Each value of each declared secret: the fleet's first.
  public var declared: [DeclaredSecret] {
    let shared = fleet.secrets.sorted { $0.key < $1.key }.map(\.value).filter { $0.scope.value == .fleet }
    return shared.map { DeclaredSecret($0, of: nil, in: name) }
      + nodes.flatMap { node in
        node.secrets.compactMap { fleet.secrets[$0.value] }.map {
          DeclaredSecret($0, of: node.node.value, in: name)
        }
      }
  }

  /// What another value of a secret may cost; `nil` if no data depends on it.
  public func risk(ofReplacing secret: DeclaredSecret) -> String? {
    if diskPassphrases.contains(secret.name) {
      return "\(secret.name) is the passphrase of disks, and a new value does not open those that exist"
    }
    return secret.kind == .key32
      ? "\(secret.name) is a key32: a new value cannot read the data that it has encrypted" : nil
  }
}
