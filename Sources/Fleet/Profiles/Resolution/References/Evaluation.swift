internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Replaces the references of one service on one node, such as `{port: api}`, with their values.
///
/// It holds what references can name, and records its findings and what the references have named.
struct Evaluation {
  @Indirect private(set) var context: FleetContext
  /// This node's entry.
  @Indirect private(set) var entry: NodeEntry
  /// The node's role in words, for `{node: role}`.
  let role: String
  /// The service, as far as it is resolved: ports, files, programs.
  var service: Service
  let parameters: [Name: Sourced<String>]
  /// As the service declares them on this node.
  var declaredParameters: [Name: ServiceTemplate.Parameter] = [:]
  /// Paths of delivered files, by credential and part.
  var credentialPaths: [Name: CredentialPaths] = [:]
  var posture: [String: Sourced<String>] = [:]
  /// Nodes that the service calls by names that their hosts file must have.
  var namedPeers: Set<Name> = []
  /// For those that it calls at a port that is bound to a network: that network.
  var peerNetworks: [Name: Sourced<Name>] = [:]
  /// The service's own ports that references have named.
  var namedPorts: Set<Name> = []
  /// The ports that `{listen: …}` references have named.
  var listenPorts: Set<Name> = []
  /// Where references have named a state directory.
  var namedStates: [Span] = []
  /// Whether a reference has asked for what only the whole node can say. The node is then resolved again, with `draft`.
  var needsDraft: Bool = false
  @Indirect var draft: Node? = nil
  /// Whether the node runs NixOS.
  var isNixOS: Bool = false
  /// Whether imagegen writes the node's network configuration, and with it the name servers.
  var configuresNetwork: Bool = true
  /// The secrets in the file that is being evaluated; `nil` anywhere else.
  var fileSecrets: [ConfigurationFile.Secret]?
  private(set) var report: Report = .init()

  /// Where a service finds what was delivered for it.
  struct CredentialPaths {
    var certificate: String?
    var key: String?
    var authority: String?
    var secret: String?
    /// Of a secret or a given certificate.
    var declaration: SecretDeclaration?
    /// A secret's own file, of which `secret` may be systemd's copy.
    var delivered: TargetPath?
  }

  init(
    context: FleetContext, entry: NodeEntry, role: String, service: Service,
    parameters: [Name: Sourced<String>]
  ) {
    self.context = context
    self.entry = entry
    self.role = role
    self.service = service
    self.parameters = parameters
  }

  /// Records a finding.
  mutating func add(_ diagnostic: Diagnostic) { report.add(diagnostic) }

  /// Returns the findings that evaluating a reference would give, without recording anything.
  func findErrors(inReference node: YAMLNode) -> Report {
    var trial = self
    trial.report = Report()
    _ = trial.evaluateReference(node)
    return trial.report
  }

  /// Records the error that this node cannot reach a peer or a port, or has no suitable address of its own.
  mutating func reportUnreachable(
    _ message: String, at span: Span, help: String = "give the nodes addresses in a common network"
  ) {
    add(
      Diagnostic(
        MeaningRules.unresolvablePeer, message, at: span,
        related: entry.name.span.map { [Label("the node is declared here", at: $0)] } ?? [], help: help,
        node: entry.name.value.description))
  }

  /// Records the error that the service has no port, file or other `kind` of thing with this name.
  mutating func reportUnknown(
    _ kind: String, named name: Sourced<String>, known: [String], declaredUnder key: Field
  ) {
    add(
      Diagnostic(
        ProfileRules.unknownReference, "\(service.name.value) has no \(kind) named \(name.value)",
        at: name.span,
        help: Self.suggestName(for: name.value, among: known, declaredUnder: key)))
  }

  /// Returns the help for an unknown name: the nearest known one, all of them, or the key under which to declare one.
  static func suggestName(for name: String, among known: [String], declaredUnder key: Field) -> String {
    known.isEmpty ? "declare it under `\(key.name)` in the service" : suggestName(for: name, among: known)
  }

  /// Returns the help for an unknown name: the nearest known one, or else all of them.
  static func suggestName(for name: String, among known: [String]) -> String {
    let known = known.sorted()
    if let nearest = Suggestion.nearest(to: name, in: known) { return "did you mean \(nearest)?" }
    return "known: " + known.joined(separator: ", ")
  }
}
