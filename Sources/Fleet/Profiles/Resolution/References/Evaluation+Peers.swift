internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// References that go through other nodes.
extension Evaluation {
  /// `{each: SERVICE, …}`: the voters of the service's group, or all nodes that run it.
  mutating func iteration(_ node: YAMLNode, service word: String) -> ConfigurationValue? {
    guard let name = requireService(named: word, at: node[written: ReferenceKeys.each]?.span) else {
      return nil
    }
    guard let form = node[ReferenceKeys.eachFormat], let portNode = node[written: ReferenceKeys.eachPort],
      let portName = portNode.value(as: ReferenceKeys.eachPort.grammar)
    else { return nil }
    let network = node[written: ReferenceKeys.over].flatMap { evaluateText($0) }.flatMap { over in
      Name(over.value).map { Sourced($0, over.origin) }
    }
    let isOthersOnly = node[ReferenceKeys.except]?.value == "self"
    var values: [ConfigurationValue] = []
    // One of two may be the node itself.
    let limit = context.abridgesFiles && fileSecrets != nil ? 2 : Int.max
    guard let isWanted = filter(ofIteration: node) else { return nil }
    var peers = peers(of: name, limit: limit, where: isWanted)
    if node[ReferenceKeys.include]?.value == "self",
      !peers.contains(where: { $0.name.value == entry.name.value })
    {
      peers.append(entry)
    }
    for peer in peers where !(isOthersOnly && peer.name.value == entry.name.value) {
      guard
        let words = words(
          for: peer, service: name, port: portName, portNode: portNode, network: network, form: form),
        let text = Reference.fill(form.value, words)
      else { return nil }
      values.append(.text(Sourced(text, node.origin)))
      if fileSecrets != nil, name != service.name.value, peer.name.value == entry.name.value {
        service.localPeers.append(text)
      }
    }
    guard let separator = node[ReferenceKeys.join] else { return .list(values, node.origin) }
    let texts = values.compactMap { if case .text(let text) = $0 { text.value } else { nil } }
    return .text(Sourced(texts.joined(separator: separator.value), node.origin))
  }

  /// Returns the name of one of the fleet's services, and reports any other word.
  mutating func requireService(named word: String, at span: Span?) -> Name? {
    if let name = Name(word), context.templates[name] != nil { return name }
    add(
      Diagnostic(
        MeaningRules.unknownService, "no service named \(word)", at: span,
        help: Suggestion.nearest(to: word, in: context.templates.keys.map(\.description).sorted()).map {
          "did you mean \($0)?"
        }))
    return nil
  }

  /// `{leader: GROUP, port: PORT}`.
  mutating func leader(_ node: YAMLNode, group word: String) -> ConfigurationValue? {
    guard let name = Name(word), let group = context.fleet.groups[name] else {
      add(.undeclaredGroup(word, at: node[written: ReferenceKeys.leader]?.span, among: context.fleet.groups))
      return nil
    }
    guard let portNode = node[written: ReferenceKeys.leaderPort], let port = node[ReferenceKeys.leaderPort],
      let leader = context.entry(group.leader.value)
    else { return nil }
    let form =
      node[ReferenceKeys.leaderFormat] ?? Sourced(ReferenceKeys.defaultLeaderFormat, .standard("leader.as"))
    guard
      let words = words(
        for: leader, service: group.service.value, port: port, portNode: portNode, network: nil, form: form),
      let text = Reference.fill(form.value, words)
    else { return nil }
    return .text(Sourced(text, node.origin))
  }

  /// The nodes a service's peers are: the voters as this node sees them, or all that run it.
  func peers(of service: Name, limit: Int = .max, where isWanted: (NodeEntry) -> Bool = { _ in true })
    -> [NodeEntry]
  {
    guard let group = context.group(of: service) else {
      var found: [NodeEntry] = []
      for place in context.runners[service] ?? [] {
        guard found.count < limit else { break }
        let peer = context.fleet.roster[Int(place)]
        if isWanted(peer) { found.append(peer) }
      }
      return found
    }
    let names = entry.initialPeers[group.name.value] ?? group.voters
    return names.compactMap { context.entry($0.value) }.filter(isWanted)
  }

  /// What a form may say of a peer; only what it does say has to exist.
  private mutating func words(
    for peer: NodeEntry, service: Name, port: Sourced<Name>, portNode: YAMLNode, network: Sourced<Name>?,
    form: Sourced<String>
  ) -> Reference.Words? {
    // What is said of a broken file is said once, there.
    if context.isBroken(service) || context.incomplete.contains(peer.name.value) { return nil }
    let written = peer.portOverrides[service]?[port.value] ?? context.ports[service]?[port.value]
    guard let declared = written.map(asSeenFromThisNode) else {
      add(
        Diagnostic(
          ProfileRules.unknownReference, "\(service) has no port named \(port.value)", at: portNode.span,
          help: Self.suggestName(
            for: port.value.description, among: (context.ports[service] ?? [:]).keys.map(\.description),
            declaredUnder: ServiceKeys.ports)))
      return nil
    }
    if Reference.form(form.value, has: "port"),
      !requireSingleNumber(of: declared, for: "a reference", at: portNode.span)
    {
      return nil
    }
    if self.service.references[service] == nil { self.service.references[service] = [] }
    var words = makePlaceholderValues(for: peer)
    words.port = declared.number.value.description
    let needsName = Reference.form(form.value, has: "host") || Reference.form(form.value, has: "fqdn")
    let needsAddress = Reference.form(form.value, has: "address")
    guard needsName || needsAddress else { return words }
    if let network, context.fleet.networks[network.value] == nil {
      add(.undeclaredNetwork(network, among: context.fleet.networks))
      return nil
    }
    if let network, let bound = declared.network, network.value != bound.value {
      reportUnreachable(
        "port \(port.value) of \(service) listens in network \(bound.value), not in \(network.value)",
        at: network.span ?? portNode.span, help: "remove `over`")
      return nil
    }
    let wanted = (network ?? requiredNetwork(for: declared, on: peer))?.value
    let shared = commonNetwork(with: peer, wanted: wanted)
    guard let common = shared ?? publicNetwork(of: peer, wanted: wanted) else {
      reportUnreachable(
        """
        \(peer.name.value) and \(entry.name.value) \
        \(wanted.map { "are not both in network \($0)" } ?? "have no common network")
        """,
        at: form.span ?? portNode.span, help: helpForReaching(peer, wanted: wanted))
      return nil
    }
    guard requireAccess(to: declared, of: service, on: peer, over: wanted, at: portNode),
      shared != nil || isOpenToInternet(declared, of: service, on: peer, at: portNode)
    else { return nil }
    if let address = common.address {
      words.address = address.bracketed
      if needsAddress || common.network.names.value == .hostsFile {
        self.service.references[service]?.insert(common.network.name.value)
      }
    } else if needsAddress
      || (common.network.names.value == .hostsFile && peer.name.value != entry.name.value)
    {
      reportUnreachable(
        "\(entry.name.value) cannot know the address of \(peer.name.value) in network \(common.network.name.value)",
        at: form.span ?? portNode.span,
        help: "give \(peer.name.value) a fixed address there"
          + (needsAddress ? "" : ", or set `names: dns` in the network"))
      return nil
    }
    if needsName, common.network.names.value == .hostsFile {
      namedPeers.insert(peer.name.value)
      if let bound = networkOfName(for: declared, on: peer, over: network, through: common.network),
        !name(peer, in: bound, at: form.span ?? portNode.span)
      {
        return nil
      }
    }
    // A VPN, DHCP and a host that configures its own network bring their own name servers. A public name is resolved
    // by those of this node's networks.
    let hasOwnServers =
      !configuresNetwork || entry.automatic.contains { $0.network == common.network.name.value }
    if needsName, common.network.names.value == .dns, common.network.dns.isEmpty, common.network.isManaged,
      shared != nil, !hasOwnServers
    {
      reportUnreachable(
        """
        cannot resolve the name of \(peer.name.value): network \(common.network.name.value) uses DNS \
        for names but has no DNS servers
        """,
        at: form.span ?? portNode.span,
        help: (common.address == nil ? "" : "set `names: hosts-file`, or ") + "add DNS servers to the network"
      )
      return nil
    }
    return words
  }

  /// Returns the network into which a peer's name must lead for a reference to its port, or `nil` if any will do.
  private func networkOfName(
    for port: Port, on peer: NodeEntry, over chosen: Sourced<Name>?, through network: Network
  ) -> Sourced<Name>? {
    if let required = requiredNetwork(for: port, on: peer) { return port.network ?? chosen ?? required }
    // With `over`, the name must lead neither past a tunnel nor into one.
    if let chosen {
      return network.isManaged && commonNetwork(with: peer, wanted: nil)?.network.isManaged != false
        ? nil : chosen
    }
    // Another reference must not turn the name to a public address, where this node is not among the peers.
    guard !network.isManaged, peer.hasFirewall, !port.isForClients,
      let publicName = publicNetwork(of: peer, wanted: nil)?.network.name.value, !entry.isIn(publicName)
    else { return nil }
    return network.name
  }

  /// A hosts file has one address for a name.
  private mutating func name(_ peer: NodeEntry, in network: Sourced<Name>, at span: Span) -> Bool {
    guard let other = peerNetworks.updateValue(network, forKey: peer.name.value), other.value != network.value
    else { return true }
    reportUnreachable(
      "the name of \(peer.name.value) cannot lead to both network \(other.value) and network \(network.value)",
      at: span,
      help: "use {address} instead of the name")
    return false
  }

  /// Returns whether this node may connect to a peer's port, and reports one that is closed or on the loopback interface.
  @discardableResult
  mutating func requireAccess(
    to port: Port, of service: Name, on peer: NodeEntry, over network: Name?, at node: YAMLNode
  ) -> Bool {
    guard peer.name.value != entry.name.value else { return true }
    let isClosed = peer.hasFirewall && port.admitsOnlyOwnNode
    guard port.isLoopback || isClosed else {
      return isAmongSources(port, of: service, on: peer, over: network, at: node)
    }
    reportUnreachable(
      port.isLoopback
        ? "port \(port.name.value) of \(service) only accepts connections from its own node"
        : "the firewall closes port \(port.name.value) of \(service) to other nodes",
      at: node.span, help: "add `peers` or `{each: \(self.service.name.value)}` to the `from` of this port")
    return false
  }

  /// The network by which this node reaches a peer, and the peer's address there; `nil` for an address that something
  /// else gives.
  func commonNetwork(with peer: NodeEntry, wanted: Name?) -> (network: Network, address: IPAddress?)? {
    let networks = (entry.addresses.map(\.network) + entry.automatic.map(\.network)).filter {
      wanted == nil || $0 == wanted
    }
    for name in networks {
      if let address = peer.address(in: name), let network = context.fleet.networks[name] {
        return (network, address.value)
      }
    }
    if let shared = networks.first(where: peer.isIn).flatMap({ context.fleet.networks[$0] }) {
      return (shared, nil)
    }
    let routed = entry.addresses.flatMap { context.fleet.networks[$0.network]?.routed ?? [] }
    return peer.addresses.lazy.filter { wanted == nil || $0.network == wanted }.compactMap { address in
      guard let network = context.fleet.networks[address.network], let block = network.block,
        routed.contains(block.value)
      else { return nil }
      return (network, address.address.value)
    }.first
  }
}
