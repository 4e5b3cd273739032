internal import Diagnostics
internal import FleetModel
internal import Host
internal import NodeUnits

/// A rollout, as the services' clients and a stranger see it.
struct WatchedUpdate: Sendable {
  /// A port that only its node or its peers may reach.
  private struct ClosedPort: Sendable {
    let name: String
    let place: HostTCP.Place
    /// Whether anything in the profile closes it.
    let isEnforced: Bool
  }

  private enum Sight: Sendable {
    case health(Name, [UInt8])
    case openPorts(Set<HostTCP.Place>)
  }

  private let fleet: DrilledFleet
  private let ports: [ClosedPort]
  private var availability: Availability = Availability([:])
  private var openPorts: Set<HostTCP.Place> = []
  /// Why the rollout has failed.
  private(set) var failure: String?
  /// Whether a node has got another release.
  private(set) var hasChanged: Bool = false

  init(of fleet: DrilledFleet, to variation: Variation?) async {
    self.fleet = fleet
    ports = fleet.nodes.flatMap { Self.closedPorts(of: $0, in: fleet.lab) }
    let before: [Name: String] = await fleet.releases()
    let places: [HostTCP.Place] = ports.filter(\.isEnforced).map(\.place)
    let (stop, patience): (String, Int) = (
      "/run/drill-\(HostClock.milliseconds)", 50 + fleet.lab.latency.milliseconds
    )
    var outputs: [Name: [UInt8]] = [:]
    await withTaskGroup(of: Sight.self) { group in
      for name in fleet.names {
        group.addTask {
          .health(
            name, await fleet.console(of: name, ["sh", "-c", Resource.watchHealth, "sh", stop])?.output ?? [])
        }
      }
      group.addTask {
        var open: Set<HostTCP.Place> = []
        while !Task.isCancelled { open.formUnion(await HostTCP.answering(places, within: patience)) }
        return .openPorts(open)
      }
      failure = await fleet.deploy(variation)
      for name in fleet.names { await fleet.console(of: name, ["touch", stop]) }
      group.cancelAll()
      for await sight in group {
        switch sight {
        case .health(let name, let output): outputs[name] = output
        case .openPorts(let open): openPorts = open
        }
      }
    }
    availability = Availability(outputs)
    hasChanged = await fleet.releases() != before
  }

  private static func closedPorts(of node: Node, in lab: Lab) -> [ClosedPort] {
    let addresses: [String] =
      node.addresses.isEmpty
      ? [lab.address(of: node.name.value)] : node.addresses.map(\.address.value.description)
    return node.services.flatMap(\.ports).filter { port in
      let admitsOperator = port.isForClients || operatorAddresses.contains(where: port.hasSource(containing:))
      return port.transport == .tcp && (!admitsOperator || node.isInUnmanagedNetwork(port))
    }.flatMap { port in
      Set([port.range.first, port.range.last]).sorted().flatMap { number in
        addresses.map { address in
          ClosedPort(
            name: "\(node.name.value):\(port.range)",
            place: HostTCP.Place(address: address, port: number.value),
            isEnforced: node.hasFirewall.value || port.isLoopback)
        }
      }
    }
  }

  /// The addresses from which the operator connects, as lab-network.sh sets them.
  private static let operatorAddresses: [IPAddress] = ["169.254.0.1", "fd69:6d67:656e::1"].compactMap {
    IPAddress($0)
  }

  /// The drill `update`.
  func judgeAvailability() throws(DrillEnd) -> String {
    if let failure { throw .failed(failure) }
    guard hasChanged else { throw .skipped("no service has a unit that imagegen writes") }
    // By liveness: while a group elects a leader, none of its voters is ready.
    for group in fleet.groups where group.survivesLoss {
      let units: [String] =
        fleet.placements.first { $0.name == group.service.value }?.service.startedUnits ?? []
      let fewest: Int = availability.fewest(of: group.voters.map(\.value), with: units, that: \.isLive)
      guard fewest >= group.majority else {
        throw .failed("only \(fewest) of \(group.voters.count) voters of \(group.name.value) ran at one time")
      }
    }
    var served: [String] = []
    for placement in fleet.placements where placement.isOwnDaemon {
      let (nodes, units): ([Name], [String]) = (
        placement.nodes.map(\.name.value), placement.service.startedUnits
      )
      let fewest: Int = availability.fewest(of: nodes, with: units, that: \.isReady)
      guard
        fewest > 0 || nodes.count == 1 || fleet.groups.contains(where: { $0.service.value == placement.name })
      else { throw .failed("none of the \(nodes.count) nodes of \(placement.name) was ready at one time") }
      served.append("\(placement.name) \(fewest) of \(nodes.count)")
    }
    let gaps: [String] = fleet.names.map {
      "\($0) \(secondsText(milliseconds: availability.longestGap(of: $0)))"
    }
    return (served.isEmpty ? "" : "fewest ready: \(served.joined(separator: ", ")); ")
      + "longest gap: \(gaps.joined(separator: ", "))"
  }

  /// The drill `closed-ports`.
  ///
  /// - Parameter undeclaredPorts: The ports that no service declares, and on which programs listen for strangers.
  func judgePorts(beside undeclaredPorts: [String]) throws(DrillEnd) -> String {
    let undeclared =
      undeclaredPorts.isEmpty
      ? "" : "; without `firewall: closed`, strangers reach " + undeclaredPorts.joined(separator: ", ")
    let list = { (ports: [ClosedPort]) -> String in Set(ports.map(\.name)).sorted().joined(separator: ", ") }
    let open: [ClosedPort] = ports.filter { openPorts.contains($0.place) }
    guard open.isEmpty else { throw .failed("a stranger could connect to \(list(open))") }
    let unguarded: String =
      "without `firewall: true`, nothing closes \(list(ports.filter { !$0.isEnforced }))"
    guard !ports.isEmpty else { throw .skipped("all TCP ports are for clients" + undeclared) }
    guard ports.contains(where: \.isEnforced) else { throw .skipped(unguarded) }
    guard failure == nil else { throw .skipped("the update has failed") }
    return "no connection to \(list(ports.filter(\.isEnforced)))"
      + (ports.allSatisfy(\.isEnforced) ? "" : "; " + unguarded) + undeclared
  }
}
