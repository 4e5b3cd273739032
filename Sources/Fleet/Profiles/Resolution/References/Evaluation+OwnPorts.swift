internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The service's own ports, as probes and the steps of the first boot reach them.
extension Evaluation {
  /// Returns the service's port of that name. If there is none, or it is a range, it reports an error at `span`.
  mutating func requirePort(named name: Name, at span: Span) -> Port? {
    if let port = findPort(named: name) {
      return requireSingleNumber(of: port, for: "a probe or a step", at: span) ? port : nil
    }
    let known = service.ports.map(\.name.value.description)
    let written = Sourced(name.description, .profile(span))
    reportUnknown("port", named: written, known: known, declaredUnder: ServiceKeys.ports)
    return nil
  }

  /// Returns the number of the service's port of that name, or reports an error as `requirePort` does.
  ///
  /// - Parameter mapping: The probe or step at which the error is shown if the name is a default.
  mutating func requirePortNumber(named name: Sourced<Name>, in mapping: YAMLNode) -> Sourced<PortNumber>? {
    requirePort(named: name.value, at: name.span ?? mapping.span).map {
      Sourced($0.number.value, name.origin)
    }
  }

  /// Returns the node's address in a port's `network`, or `nil` if the port is bound to no network.
  func boundAddress(ofPort name: Name) -> IPAddress? {
    guard let network = findPort(named: name)?.network?.value else { return nil }
    return entry.addresses.first { $0.network == network }?.address.value
  }

  /// Returns the host at which the node itself reaches a port of the service: an address, `localhost` or the node's name.
  func ownHost(forPort name: Name) -> String {
    let port = findPort(named: name)
    let isLoopback = port?.isLoopback ?? false
    // The node's own name need not lead into a network with `managed: false`.
    if !isLoopback, let network = port?.network?.value, context.fleet.networks[network]?.isManaged == false,
      let address = boundAddress(ofPort: name)
    {
      return address.bracketed
    }
    if service.existingUnit != nil {
      if let address = boundAddress(ofPort: name) { return address.bracketed }
      // NixOS's modules listen on the loopback interface until they are told otherwise.
      if context.fleet.hasOwnFlake || (port?.admitsOnlyOwnNode ?? true) {
        return "localhost"
      }
    }
    return isLoopback ? "localhost" : context.fleet.fullName(of: entry)
  }

  /// Returns the service's port of that name, or `nil` if it has none.
  private func findPort(named name: Name) -> Port? { service.ports.first { $0.name.value == name } }

  /// Returns whether a port has one number, and reports an error if it is a range.
  ///
  /// - Parameter use: What needs the number, such as `a socket`.
  mutating func requireSingleNumber(of port: Port, for use: String, at span: Span?) -> Bool {
    guard port.isRange else { return true }
    add(port.rangeError(for: use, at: span))
    return false
  }
}

extension Port {
  /// Returns the error for a range that is used where one number is needed.
  func rangeError(
    for use: String, at span: Span?,
    help: String = "declare that port on its own, outside the range, and use it here"
  ) -> Diagnostic {
    Diagnostic(
      PortRules.rangeAsPort, "\(use) needs one port, but \(name.value) is the range \(range)", at: span,
      related: number.span.map { [Label("the range is declared here", at: $0)] } ?? [], help: help)
  }
}
