internal import Diagnostics
internal import FleetModel
internal import NetbootCheck
internal import NetbootEmission

/// Follows a firmware's first request from its card to the boot server's DHCP.
struct DHCPCoverage {
  /// The result of a request. Of a machine's results, the first in this order decides whether it boots.
  enum Outcome: Comparable {
    case answered
    /// The server has a card in that network, at this address, but does not listen there.
    case notListening(IPAddress)
    /// The request reaches the server directly, and is ignored.
    case ignored
    /// It is answered if the router relays it, or if a card without a network is connected to the server's.
    case presumablyAnswered
    /// The router may relay it, but it is ignored.
    case ignoredBehindRelay
    /// Neither a card of the server nor a router is in that network.
    case unreachable
  }

  struct Attempt {
    let connection: MachineWiring.Connection
    let outcome: Outcome
    let mode: DHCPMode
  }

  let server: BootServer
  let plan: BootPlan
  /// These are empty unless the host has the address of `--server`, as a PXE directory can be copied to its server.
  private let serverCards: [ServerCard]
  /// The addresses of each card on which dnsmasq answers.
  private let listeningCards: [[IPAddress]]

  init(of server: BootServer, plan: BootPlan, serverCards: [ServerCard]?) {
    self.server = server
    self.plan = plan
    let cards = serverCards?.contains { $0.address == plan.serverAddress } == true ? serverCards ?? [] : []
    self.serverCards = cards
    guard plan.listeningAddresses.isEmpty else {
      listeningCards = plan.listeningAddresses.map { address in
        let name = cards.first { $0.address == address }?.name
        return [address] + cards.filter { $0.name == name }.map(\.address)
      }
      return
    }
    // dnsmasq answers on every card, and nothing says in which networks those are.
    let blocks = Set(plan.subnets.map(\.block) + plan.machines.flatMap { $0.wiring?.networks ?? [] })
    listeningCards = (blocks.map(\.base) + [plan.serverHost.flatMap(IPAddress.init)].compactMap(\.self)).map {
      [$0]
    }
  }

  /// Returns the attempt that decides whether a machine boots, or `nil` if imagegen's DHCP has no part in that.
  func decisiveAttempt(among connections: [MachineWiring.Connection]) -> Attempt? {
    guard plan.dhcp.answersRequests, !plan.isIPv6 else { return nil }
    return connections.map { Attempt(connection: $0, outcome: outcome(of: $0), mode: plan.dhcp) }.min {
      $0.outcome < $1.outcome
    }
  }

  private func outcome(of connection: MachineWiring.Connection) -> Outcome {
    guard let network = connection.network else {
      // If the card has an address all the same, that belongs to a VLAN, which the firmware's requests do not reach.
      let vlan = server.address(of: connection.mac).flatMap { address in
        plan.subnets.first { $0.block.contains(address) }?.block
      }
      let candidates = listeningCards.filter { card in !card.contains { vlan?.contains($0) == true } }
      return candidates.contains { server.answers(connection.mac, arrivingAt: $0) }
        ? .presumablyAnswered : .ignored
    }
    if let card = listeningCards.first(where: { $0.contains(where: network.contains) }) {
      return server.answers(connection.mac, arrivingAt: card) ? .answered : .ignored
    }
    if let card = serverCards.first(where: { network.contains($0.address) }) {
      return .notListening(card.address)
    }
    guard connection.hasGateway else { return .unreachable }
    return server.answers(connection.mac, arrivingAt: [network.base])
      ? .presumablyAnswered : .ignoredBehindRelay
  }
}

extension DHCPCoverage.Attempt {
  /// Why the card gets no answer, and what to do about it; `nil` if it gets one.
  var problem: (reason: String, remedy: String)? {
    let network = connection.network.map { "\($0)" }
    switch outcome {
    case .answered, .presumablyAnswered: return nil
    case .notListening(let address):
      return (
        "the boot server's DHCP does not listen on its card in \(network ?? "that network")",
        "add `--interface \(address)`, which makes it answer there too"
          + (mode == .proxy
            ? "; as a proxy assigns no addresses, that network also needs a DHCP server of yours" : "")
      )
    case .ignored, .ignoredBehindRelay:
      return (
        network.map { "DHCP has no address in \($0) for the card \(connection.mac)" }
          ?? "DHCP has no address for the card \(connection.mac), whose untagged network the profile does not name",
        "if the machine boots from that card, give it a static address in the network where it boots, as its only "
          + "IPv4 address; if another server assigns the addresses there, use --dhcp proxy"
      )
    case .unreachable:
      return (
        "\(network ?? "its network") has neither a card of the boot server nor a `gateway` that could relay DHCP",
        "add `--interface ADDRESS` with the server's address in that network, or correct --server; "
          + "if a router relays DHCP there, make it the network's `gateway`"
      )
    }
  }
}
