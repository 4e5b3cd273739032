internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The references to this node's own addresses and ports.
extension Evaluation {
  /// Returns the value of `{port: NAME}`, `{listen: NAME}` or `{address: NAME}`. The last may also name a network.
  ///
  /// - Parameter written: The name, as the profile has it.
  mutating func evaluateEndpoint(_ kind: ReferenceKind, at written: YAMLNode, origin: Origin)
    -> ConfigurationValue?
  {
    guard let name = written.sourcedText else { return nil }
    guard let port = service.ports.first(where: { $0.name.value.description == name.value }) else {
      if kind == .address, let network = Name(name.value), context.fleet.networks[network] != nil {
        if let address = entry.address(in: network) {
          return .text(Sourced(address.value.description, origin))
        }
        reportUnreachable(
          "\(missingAddressCause) in network \(network)", at: written.span,
          help: "add a fixed address in that network to \(entry.name.value)")
      } else {
        let known = service.ports.map(\.name.value.description)
        reportUnknown("port", named: name, known: known, declaredUnder: ServiceKeys.ports)
      }
      return nil
    }
    guard requireSingleNumber(of: port, for: "a reference", at: written.span) else { return nil }
    namedPorts.insert(port.name.value)
    if kind == .listen { listenPorts.insert(port.name.value) }
    if kind == .port { return .integer(Sourced(Int(port.number.value.value), origin)) }
    if port.isLoopback { return .text(Sourced("127.0.0.1:\(port.number.value)", origin)) }
    if kind == .listen, let wildcard = findWildcardAddress(for: port) {
      return .text(Sourced("\(wildcard):\(port.number.value)", origin))
    }
    return requireOwnEndpoint(for: port, at: written.span).map { .text(Sourced($0, origin)) }
  }

  /// Returns the text of `{address: NAME, as: FORMAT}`: the format with this node's names, address and port put in.
  mutating func formatOwnAddress(_ reference: YAMLNode) -> String? {
    guard let written = reference[written: ReferenceKeys.address], let name = written.sourcedText,
      let format = reference[ReferenceKeys.addressFormat]
    else { return nil }
    checkTypedReferences(in: reference[written: ReferenceKeys.addressFormat] ?? written)
    let port = service.ports.first { $0.name.value.description == name.value }
    let network = Name(name.value).flatMap { context.fleet.networks[$0]?.name.value }
    if port == nil, network == nil {
      let known = service.ports.map(\.name.value.description) + context.fleet.networks.keys.map(\.description)
      reportUnknown("port or network", named: name, known: known, declaredUnder: ServiceKeys.ports)
      return nil
    }
    var words = makePlaceholderValues(for: entry)
    words.port = port?.number.value.description
    if let port, Reference.form(format.value, has: "port") {
      guard requireSingleNumber(of: port, for: "{port}", at: format.span) else { return nil }
      namedPorts.insert(port.name.value)
    }
    if let port {
      words.address = port.isLoopback ? "127.0.0.1" : chooseOwnAddress(for: port)?.bracketed
    } else {
      words.address = network.flatMap(entry.address(in:))?.value.bracketed
    }
    let (text, missing) = Reference.insert(words, into: format.value)
    guard let missing else { return text }
    if missing == "address" {
      reportUnreachable("\(missingAddressCause) for \(name.value)", at: written.span)
    } else {
      add(
        Diagnostic(
          ProfileRules.unknownPlaceholder, "{port} has no value: \(name.value) is a network", at: format.span,
          help: "name one of the service's ports: {address: PORT, as: …}"))
    }
    return nil
  }

  /// Returns the `ADDRESS:PORT` on which a socket unit listens, which is the same as for `{listen: PORT}`.
  mutating func chooseSocketAddress(for port: Port, at span: Span) -> String? {
    (port.isLoopback ? "127.0.0.1" : findWildcardAddress(for: port)).map { "\($0):\(port.number.value)" }
      ?? requireOwnEndpoint(for: port, at: span)
  }

  /// Returns the `ADDRESS:PORT` at which other nodes reach a port, and reports a node that has no fixed address for it.
  mutating func requireOwnEndpoint(for port: Port, at span: Span) -> String? {
    if let address = chooseOwnAddress(for: port) { return "\(address.bracketed):\(port.number.value)" }
    reportUnreachable("\(missingAddressCause) for port \(port.name.value)", at: span)
    return nil
  }

  /// Returns the values of `{name}`, `{host}` and `{fqdn}` for a node.
  func makePlaceholderValues(for node: NodeEntry) -> Reference.Words {
    Reference.Words(
      name: node.name.value.description, host: node.host.value, fqdn: context.fleet.fullName(of: node))
  }

  /// Returns the fixed address at which other nodes reach one of the service's ports.
  ///
  /// The program may bind it, and a probe of a port without a network asks the node's name, so that name leads there too.
  private mutating func chooseOwnAddress(for port: Port) -> IPAddress? {
    let network = requiredNetwork(for: port, on: entry)
    if port.network == nil {
      namedPeers.insert(entry.name.value)
      peerNetworks[entry.name.value] = peerNetworks[entry.name.value] ?? network
    }
    return entry.addresses.first { network == nil || $0.network == network?.value }?.address.value
  }

  /// Returns `0.0.0.0` or `[::]` for a port that has no fixed address to bind to, and `nil` for one that has.
  ///
  /// The kernel also accepts IPv4 at the wildcard address of IPv6.
  private func findWildcardAddress(for port: Port) -> String? {
    let isMeant = { (network: Name) in port.network.map { $0.value == network } ?? true }
    let automatic = entry.automatic.filter { isMeant($0.network) }
    let known = entry.addresses.filter { isMeant($0.network) }
    guard port.network == nil || (known.isEmpty && !automatic.isEmpty) else { return nil }
    let hasIPv6 =
      known.contains { $0.address.value.width == 128 }
      || automatic.contains { $0.method.value.width(in: context.fleet.networks[$0.network]) == 128 }
    return hasIPv6 ? "[::]" : "0.0.0.0"
  }

  /// The start of the message for a node that lacks a fixed address.
  private var missingAddressCause: String {
    entry.automatic.isEmpty
      ? "\(entry.name.value) has no address" : "\(entry.name.value) has no address that the profile knows"
  }
}
