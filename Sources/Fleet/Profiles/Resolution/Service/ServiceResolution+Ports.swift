internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceResolution {
  /// The ports, which later references name.
  mutating func ports() -> [Port] {
    var ports = template.tree.named("ports").compactMap { name, node -> Port? in
      for transport in Port.TransportProtocol.allCases {
        guard let numberNode = node[transport.rawValue], let text = evaluation.text(numberNode) else {
          continue
        }
        guard let range = Grammar.portRange(text.value) else {
          if numberNode.scalarText == nil {
            evaluation.add(
              Diagnostic(
                ProfileRules.invalidValue, "\"\(text.value)\" is not a port", at: numberNode.span,
                related: text.span.map { [Label("the value comes from here", at: $0)] } ?? [],
                help: "use a number from 1 to 65535, or a range such as 30000-32767"))
          }
          return nil
        }
        let network = node.sourced("network", Name.init)
        if let network, evaluation.context.fleet.networks[network.value] == nil {
          evaluation.add(
            Diagnostic(
              MeaningRules.unknownNetwork, "no network named \(network.value)", at: network.span,
              help: "declare it under networks in fleet.yaml"))
        }
        let scopes = node.list("from", Port.Scope.init)
        var port = Port(
          name: name, transport: transport, number: Sourced(range.first, text.origin), network: network,
          scopes: scopes.isEmpty ? [Sourced(.local, .standard("port.from"))] : scopes)
        if range.last != range.first { port.lastNumber = range.last }
        return port
      }
      return nil
    }
    if isTwin {
      for (index, number) in Twin.ports(for: ports.map(\.number.value)).enumerated() {
        ports[index].number.value = number
      }
    }
    evaluation.service.ports = ports
    return ports
  }
}

extension Evaluation {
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
