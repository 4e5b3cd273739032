public import Artifacts
public import Diagnostics
public import FleetModel
internal import NodeDescriptions

/// Who may reach the ports of a node's services: what `clients` may reach is open, what `peers` may reach
/// is open to the blocks of the node's networks, an address or a prefix admits that source, `local` stays closed.
///
/// A port bound to one network is open on the node's address there alone.
public struct PortAccess {
  /// Ports that everyone may reach at all addresses.
  public private(set) var open: [Port.TransportProtocol: [Sourced<PortRange>]] = [:]
  /// The errors about peers that the firewall cannot identify.
  public private(set) var report = Report()
  private let node: Node
  private var rules = Rules()

  public init(_ node: Node) {
    self.init(node, ports: node.services.flatMap(\.ports))
  }

  /// Returns whom the node's firewall admits to one port.
  static func callers(of port: Port, on node: Node) -> Callers {
    let access = PortAccess(node, ports: [port])
    guard access.open.isEmpty else { return .everyone }
    return Callers(
      access.rules.openings.map {
        Callers.Admission(source: $0.callers ?? .all(isIPv6: $0.isIPv6), destination: $0.destination)
      })
  }

  private init(_ node: Node, ports: [Port]) {
    self.node = node
    for port in ports {
      let scopes = port.scopes.map(\.value)
      if scopes.contains(.clients) {
        if port.network == nil {
          open[port.transport, default: []].append(Sourced(port.range, port.number.origin))
        } else {
          for address in addresses(of: port) { rules.add(port, to: address) }
          // An address that is not known yet cannot be named.
          for item in automatic(of: port) {
            rules.add(port, width: item.method.value.width(in: item.network))
          }
        }
      } else {
        if scopes.contains(.peers) { addPeers(port) }
        for source in port.sources { addSource(source.value, to: port) }
      }
    }
  }

  /// The services' ports that are not `open`, in order.
  public func closed(_ transport: Port.TransportProtocol) -> [PortSet.Member] {
    let all = node.services.flatMap(\.ports).filter { $0.transport == transport }.map(\.range)
    let openRanges = (open[transport] ?? []).map(\.value)
    return PortSet(all, transport: transport).subtracting(PortSet(openRanges, transport: transport)).members
  }

  /// Rules of nft(8) that close the ports at an unmanaged address on every interface but the one that has the address.
  ///
  /// Linux accepts a packet for any of its addresses on any interface, and a neighbour can forge a source address.
  public var unmanagedAddressGuards: [String] {
    node.unmanagedAddresses.flatMap { address in
      Port.TransportProtocol.allCases.compactMap { transport -> String? in
        let ranges = node.services.flatMap(\.ports).filter { port in
          port.transport == transport
            && (port.network.map { $0.value == address.network.name.value } ?? !port.isForClients)
        }.map(\.range)
        guard !ranges.isEmpty else { return nil }
        let family = address.address.value.width == 128 ? "ip6" : "ip"
        let ports = PortSet(ranges, transport: transport).nftablesSet
        return
          "\(family) daddr \(address.address.value) \(transport.rawValue) dport \(ports) fib daddr . iif type != local drop"
      }
    }
  }

  /// Rules of nft(8) that accept what only some may reach, one a line.
  public var lines: [String] { rules.texts }

  /// A port that other hosts may reach.
  public struct Opening {
    public let transport: Port.TransportProtocol
    public let range: PortRange
    /// `nil` for everyone.
    public let callers: AddressBlock?
    public let isIPv6: Bool
    /// The node's address at which the port is open, or `nil` for all.
    public var destination: IPAddress?
  }

  /// All that another firewall has to admit.
  public var openings: [Opening] {
    let families: [Bool] =
      node.allAddresses.isEmpty ? [false] : node.allAddresses.map { $0.address.value.width == 128 }
    var found: [Opening] = []
    for transport in Port.TransportProtocol.allCases {
      for range in open[transport] ?? [] {
        found += families.map {
          Opening(transport: transport, range: range.value, callers: nil, isIPv6: $0)
        }
      }
    }
    return found + rules.openings
  }

  /// The first port with such a rule.
  public var origin: Origin? { rules.origin }

  private mutating func addPeers(_ port: Port) {
    if let unknown = node.unknownNeighbours.first(where: {
      port.network == nil || $0.network == port.network?.value
    }) {
      report.add(finding(about: unknown, of: port))
    }
    for item in automatic(of: port) {
      let width = item.method.value.width(in: item.network)
      let sources =
        item.network.block.map { [Source.block($0.value)] } ?? knownPeers(width: width).map(Source.address)
      for source in sources { rules.add(port, from: source, width: width) }
    }
    for address in addresses(of: port) {
      // The hosts of an unmanaged network are admitted only at the address that `unmanagedAddressGuards` protects.
      let destination = port.network == nil && address.network.isManaged ? nil : address
      if let block = address.network.block?.value {
        for block in [block] + address.network.routed {
          rules.add(port, from: .block(block), of: address.address.value, to: destination)
        }
        continue
      }
      for peer in knownPeers(width: address.address.value.width) {
        rules.add(port, from: .address(peer), of: address.address.value, to: destination)
      }
    }
  }

  private mutating func addSource(_ block: AddressBlock, to port: Port) {
    let width = block.base.width
    let source: Source = block.prefix == width ? .address(block.base) : .block(block)
    let destinations =
      port.network == nil
      ? node.unmanagedAddresses.filter { $0.network.block?.value.covers(block) == true }
      : addresses(of: port).filter { $0.address.value.width == width }
    for address in destinations { rules.add(port, from: source, to: address.address.value, width: width) }
    let isAtAnyAddress =
      port.network == nil
      ? destinations.isEmpty : automatic(of: port).contains { $0.method.value.width(in: $0.network) == width }
    if isAtAnyAddress { rules.add(port, from: source, width: width) }
  }

  /// Returns the addresses of the other nodes in the networks without a block, for one address family.
  private func knownPeers(width: Int) -> [IPAddress] {
    let blocks = (node.allAddresses.map(\.network) + node.links.flatMap(\.automatic).map(\.network))
      .compactMap(\.block)
    return (node.hosts.map(\.address.value) + node.neighbours).filter { peer in
      peer.width == width && !node.allAddresses.contains { $0.address.value == peer }
        && !blocks.contains { $0.value.contains(peer) }
    }
  }

  private func finding(about neighbour: UnknownNeighbour, of port: Port) -> Diagnostic {
    let ownName = node.name.value
    let cause = neighbour.network.map { "it has no fixed address in \($0)" } ?? "\(ownName) is in no network"
    let remedy =
      neighbour.network.map {
        "give \(neighbour.node) its address in `addresses`, or give \($0) a `cidr` if all hosts there are yours"
      } ?? "give both nodes `addresses` in one network"
    return Diagnostic(
      NodeUnitRules.unknownPeer,
      "the firewall cannot admit \(neighbour.node) as a peer of \(port.name.value), because \(cause)",
      at: port.number.span,
      help: remedy
        + "; or replace `peers` in `from` with addresses or prefixes, or with `clients` to admit everyone",
      node: ownName.description)
  }

  /// The networks that a port is reached in, at addresses that something else gives.
  private func automatic(of port: Port) -> [Link.AutomaticAddress] {
    node.links.flatMap(\.automatic).filter {
      port.network == nil || $0.network.name.value == port.network?.value
    }
  }

  /// The node's addresses that a port is reached at.
  private func addresses(of port: Port) -> [LinkAddress] {
    guard let network = port.network?.value else { return node.allAddresses }
    return node.allAddresses.filter { $0.network.name.value == network }
  }

  private enum Source: Hashable {
    case address(IPAddress)
    case block(AddressBlock)

    var callers: AddressBlock {
      switch self {
      case .address(let address): AddressBlock(only: address)
      case .block(let block): block
      }
    }
  }

  /// Lines of nft(8): ports of the same sources and destination together.
  private struct Rules {
    private struct Line: Hashable {
      let source: Source?
      let destination: IPAddress?
      let isIPv6: Bool
      let transport: Port.TransportProtocol

      var text: String {
        let family = isIPv6 ? "ip6" : "ip"
        var words: [String] = []
        switch source {
        case .address(let address)?: words.append("\(family) saddr \(address)")
        case .block(let block)?: words.append("\(family) saddr \(block)")
        case nil: break
        }
        if let destination { words.append("\(family) daddr \(destination)") }
        if words.isEmpty { words.append("meta nfproto \(isIPv6 ? "ipv6" : "ipv4")") }
        return (words + [transport.rawValue, "dport"]).joined(separator: " ")
      }
    }

    private var lines: [Line: Set<PortRange>] = [:]
    private var order: [Line] = []
    private(set) var origin: Origin?

    mutating func add(_ port: Port, to address: LinkAddress) {
      add(port, of: address.address.value, to: address)
    }

    /// - Parameters:
    ///   - source: an address or block; `nil` for any.
    ///   - address: one of the family that is meant.
    ///   - destination: the node's address, where it has to be that one.
    mutating func add(
      _ port: Port, from source: Source? = nil, of address: IPAddress, to destination: LinkAddress?
    ) {
      add(port, from: source, to: destination?.address.value, width: address.width)
    }

    /// - Parameters:
    ///   - source: an address or block; `nil` for any.
    ///   - destination: the node's address, where it has to be that one.
    ///   - width: how many bits the family's addresses have.
    mutating func add(
      _ port: Port, from source: Source? = nil, to destination: IPAddress? = nil, width: Int
    ) {
      let line = Line(
        source: source, destination: destination, isIPv6: width == 128, transport: port.transport)
      if lines[line] == nil { order.append(line) }
      lines[line, default: []].insert(port.range)
      origin = origin ?? port.number.origin
    }

    var openings: [Opening] {
      order.flatMap { line -> [Opening] in
        (lines[line] ?? []).sorted { ($0.first, $0.last) < ($1.first, $1.last) }.map {
          Opening(
            transport: line.transport, range: $0, callers: line.source?.callers, isIPv6: line.isIPv6,
            destination: line.destination)
        }
      }
    }

    var texts: [String] {
      order.map { line in
        "\(line.text) \(PortSet(Array(lines[line] ?? []), transport: line.transport).nftablesSet) accept"
      }
    }
  }
}
