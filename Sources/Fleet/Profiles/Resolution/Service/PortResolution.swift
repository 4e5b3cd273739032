internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The stage that turns a service's `ports` into `Port` values. `PortAccess`, in `NodeUnits`, makes the firewall's rules from them.
enum PortResolution {
  /// Returns the service's ports in the order written. A port whose number has an error is left out.
  static func resolvePorts(in tree: YAMLNode, using evaluation: inout Evaluation) -> [Port] {
    tree.namedEntries(in: ServiceKeys.ports).compactMap { name, node in
      resolvePort(named: name, from: node, using: &evaluation)
    }
  }

  /// Returns the ports with the numbers that a trial instance gets in place of the service's own.
  static func renumberForTrialInstance(_ ports: [Port]) -> [Port] {
    zip(ports, Twin.ports(for: ports.map(\.number.value))).map { port, number in
      var port = port
      port.number.value = number
      return port
    }
  }

  /// Returns the service's ports, with a socket unit for each that has `socket: true`.
  static func addSockets(in tree: YAMLNode, using evaluation: inout Evaluation) -> [Port] {
    var ports = evaluation.service.ports
    for (index, port) in ports.enumerated() {
      guard let node = tree[ServiceKeys.ports]?.member(named: port.name.value.description),
        case let socket = node[PortKeys.socket], socket.value, let span = socket.span
      else { continue }
      if let error = findSocketError(of: evaluation.service, at: span) {
        evaluation.add(error)
        continue
      }
      guard evaluation.requireSingleNumber(of: port, for: "a socket", at: span),
        let address = evaluation.chooseSocketAddress(for: port, at: span)
      else { continue }
      // NixOS leaves a socket unit that has changed as it is, but it replaces one that has another name.
      let suffix = evaluation.isNixOS ? "-" + address.filter { $0 != "[" && $0 != "]" } : ""
      ports[index].socket = PortSocket(
        unit: "\(evaluation.service.unitName.value)-\(port.name.value)\(suffix).socket",
        address: Sourced(address, socket.origin))
    }
    return ports
  }

  /// Returns one entry of `ports` as a `Port`, or `nil` if its number has an error. Without `from`, its scope is `local`.
  private static func resolvePort(
    named name: Sourced<Name>, from node: YAMLNode, using evaluation: inout Evaluation
  ) -> Port? {
    for transport in Port.TransportProtocol.allCases {
      let key = transport == .tcp ? PortKeys.tcp : PortKeys.udp
      guard let written = node[written: key], let text = evaluation.evaluateText(written) else { continue }
      guard let range = key.grammar.parse(text.value) else {
        // Validation has reported a number that is written out, but it cannot see the value of a reference.
        if written.scalarText == nil {
          evaluation.add(
            Diagnostic(
              ProfileRules.invalidValue, "\"\(text.value)\" is not a port", at: written.span,
              related: text.span.map { [Label("the value comes from here", at: $0)] } ?? [],
              help: "use a number from 1 to 65535, or a range such as 30000-32767"))
        }
        return nil
      }
      let network = node[PortKeys.network]
      if let network, evaluation.context.fleet.networks[network.value] == nil {
        evaluation.add(.undeclaredNetwork(network, among: evaluation.context.fleet.networks))
      }
      let scopes = (node[PortKeys.from]?.elements ?? []).compactMap { resolveScope($0, using: &evaluation) }
      var port = Port(
        name: name, transport: transport, number: Sourced(range.first, text.origin), network: network,
        scopes: scopes.isEmpty ? [Sourced(.local, .standard("port.from"))] : scopes)
      if range.last != range.first { port.lastNumber = range.last }
      return port
    }
    return nil
  }

  /// Returns an item of `from`, and reports a service that does not exist.
  private static func resolveScope(_ item: YAMLNode, using evaluation: inout Evaluation) -> Sourced<
    Port.Scope
  >? {
    guard let service = item[PortKeys.each] else { return item.value(as: Grammar.portScope) }
    _ = evaluation.requireService(named: service.value.description, at: service.span)
    return service.map { .nodes(of: $0) }
  }

  /// Returns the error for a service that cannot take a socket from systemd, or `nil` if it can.
  private static func findSocketError(of service: Service, at span: Span) -> Diagnostic? {
    let (reason, help): (String, String)
    if !service.isGenerated {
      (reason, help) = (
        "has a unit that imagegen does not write", "remove `socket`; `reload` keeps connections too"
      )
    } else if !service.instances.isEmpty {
      (reason, help) = ("has instances", "remove `socket`, or let one process start the workers")
    } else if service.start.kind.value == .oneshot {
      (reason, help) = ("does not keep running", "remove `socket`, or `type: oneshot`")
    } else {
      return nil
    }
    return Diagnostic(
      OutageRules.unfitSocket, "\(service.name.value) cannot take a socket from systemd, as it \(reason)",
      at: span,
      help: help)
  }
}
