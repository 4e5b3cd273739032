internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// What health checks, first-boot steps and tasks have in common.
extension ServiceResolution {
  /// Where this node's service is bound to one of its addresses: nothing answers on the loopback interface then.
  func address(ofPort name: String?) -> IPAddress? {
    guard let port = evaluation.service.ports.first(where: { $0.name.value.description == name }),
      let network = port.network?.value
    else { return nil }
    return evaluation.entry.addresses.first { $0.network == network }?.address.value
  }

  /// The same for a port in a network with `managed: false`, to which the node's own name need not lead.
  private func unmanagedAddress(ofPort name: String?) -> IPAddress? {
    guard let port = evaluation.service.ports.first(where: { $0.name.value.description == name }),
      !port.isLoopback, let network = port.network?.value,
      evaluation.context.fleet.networks[network]?.isManaged == false
    else { return nil }
    return address(ofPort: name)
  }

  /// The text of a key that takes references, which are held against its grammar once they are replaced.
  mutating func value(_ key: String, of node: YAMLNode, as grammar: ScalarType) -> Sourced<String>? {
    guard let value = node[key], let text = evaluation.text(value) else { return nil }
    guard value.scalarText == nil, !grammar.accepts(text.value) else { return text }
    evaluation.add(
      Diagnostic(
        ProfileRules.invalidValue, "\"\(text.value)\" is not \(grammar.expected)", at: value.span,
        related: text.span.flatMap { $0 == value.span ? nil : [Label("the value comes from here", at: $0)] }
          ?? [], help: "correct the value that the reference stands for, or refer to another"))
    return nil
  }

  /// The node's own name stands for its address in a network, where a port for the node alone does not listen.
  func ownHost(forPort name: String?) -> String {
    if let address = unmanagedAddress(ofPort: name) { return address.bracketed }
    if evaluation.service.existingUnit != nil {
      if let address = address(ofPort: name) { return address.bracketed }
      // NixOS's modules listen on the loopback interface until they are told otherwise.
      let scopes = evaluation.service.ports.first { $0.name.value.description == name }?.scopes ?? []
      if evaluation.context.fleet.hasOwnFlake || scopes.allSatisfy({ $0.value == .local }) {
        return "localhost"
      }
    }
    let isLoopback = evaluation.service.ports.contains { $0.name.value.description == name && $0.isLoopback }
    return isLoopback ? "localhost" : evaluation.context.fleet.fullName(of: evaluation.entry)
  }

  /// As the service's own health check asks the port; one that has no certificate at all cannot speak TLS.
  func scheme(ofPort name: String) -> String {
    let probes = ["live", "ready"].compactMap { template.tree["health"]?[$0] }
    if probes.contains(where: { $0.text("https")?.value == name }) { return "https" }
    if probes.contains(where: { $0.text("http")?.value == name }) { return "http" }
    let hasCertificate = evaluation.credentialPaths.values.contains { $0.certificate != nil }
    return hasCertificate || probes.contains { $0["https"] != nil } ? "https" : "http"
  }

  /// The number of the port a key names.
  mutating func port(_ node: YAMLNode, _ key: String, default standard: String? = nil) -> Sourced<
    PortNumber
  >? {
    let word = node.text(key) ?? standard.map { Sourced($0, .standard("step.\(key)")) }
    guard let word, let port = port(named: word.value, at: word.span ?? node.span) else { return nil }
    return Sourced(port.number.value, word.origin)
  }

  /// Returns the service's port of that name. If there is none, or it is a range, it reports an error at `span`.
  mutating func port(named name: String, at span: Span) -> Port? {
    let ports = evaluation.service.ports
    if let port = ports.first(where: { $0.name.value.description == name }) {
      return evaluation.requireSingleNumber(of: port, for: "a probe or a step", at: span) ? port : nil
    }
    let knownNames = ports.map(\.name.value.description)
    evaluation.add(
      Diagnostic(
        ProfileRules.unknownReference, "\(evaluation.service.name.value) has no port named \(name)",
        at: span, help: Evaluation.suggestion(for: name, among: knownNames, declaredUnder: "ports")))
    return nil
  }

  func leaderURL(of group: QuorumGroup, port: Port) -> Sourced<String> {
    let context = evaluation.context
    let leader = context.entry(group.leader.value)
    let number =
      (leader?.portOverrides[group.service.value]?[port.name.value] ?? port).number.value
    return Sourced(
      "\(scheme(ofPort: port.name.value.description))://\(leader.map(context.fleet.fullName) ?? group.leader.value.description):\(number)",
      group.leader.origin)
  }

  func statuses(_ node: YAMLNode, _ key: String, _ standard: [Int]) -> [Sourced<Int>] {
    let given = node.list(key, Grammar.decimal)
    return given.isEmpty ? standard.map { Sourced($0, .standard("step.\(key)")) } : given
  }
}
