internal import Diagnostics
internal import FleetModel
internal import NetbootEmission

/// A node of the fleet that may be in the boot server's way, because it runs DHCP or its firewall closes unknown ports.
struct SiteHost: Sendable {
  private let identity: String
  private let span: Span?
  private let addresses: [IPAddress]
  /// The ports of its services that other hosts may reach.
  private let ports: [(transport: Port.TransportProtocol, range: PortRange)]
  /// The name of the port of its own DHCP server.
  private let dhcpPort: Sourced<Name>?
  private let closesOtherPorts: Bool
  private let hasOwnModules: Bool

  /// Returns `nil` for a node that cannot be in the way.
  init?(_ node: Node) {
    let reachable = node.services.flatMap(\.ports).filter { !$0.admitsOnlyOwnNode }
    dhcpPort = reachable.first { $0.transport == .udp && $0.range.numbers.lowerBound == 67 }?.name
    closesOtherPorts = node.target.isNixOS && node.hasFirewall.value && node.ownConfiguration == nil
    guard dhcpPort != nil || closesOtherPorts else { return nil }
    identity = node.identity
    span = node.name.span
    addresses = node.addresses.map(\.address.value)
    ports = reachable.map { ($0.transport, $0.range) }
    hasOwnModules = !node.ownModules.isEmpty
  }

  /// Returns the warnings about what this node does to the boot server of a plan.
  func report(on plan: BootPlan) -> Report {
    let isBootServer = plan.serverAddress.map(addresses.contains) ?? false
    var report = Report()
    if let finding = secondServerWarning(in: plan, isBootServer: isBootServer) { report.add(finding) }
    if isBootServer, let finding = closedPortsWarning(in: plan) { report.add(finding) }
    return report
  }

  private func secondServerWarning(in plan: BootPlan, isBootServer: Bool) -> Diagnostic? {
    guard let dhcpPort else { return nil }
    let problem: String
    if isBootServer, plan.dhcp.answersRequests {
      problem = "on the port that the boot server needs there"
    } else if plan.dhcp == .own,
      let subnet = plan.subnets.first(where: { addresses.contains(where: $0.block.contains) })
    {
      problem = "and the boot server hands out addresses in \(subnet.block) too"
    } else {
      return nil
    }
    return Diagnostic(
      SiteRules.secondDHCPServer, "\(identity) runs a DHCP server, \(problem)", at: dhcpPort.span,
      help:
        "publish with `--dhcp external`\(plan.server == nil ? " and --server" : ""), and add the lines that it prints to that server"
    )
  }

  private func closedPortsWarning(in plan: BootPlan) -> Diagnostic? {
    guard closesOtherPorts else { return nil }
    var needed: [(transport: Port.TransportProtocol, number: Int)] = [(.tcp, plan.httpPort)]
    if plan.dhcp.answersRequests { needed.append((.udp, 67)) }
    if plan.dhcp != .off { needed.append((.udp, 69)) }
    if plan.dhcp == .proxy { needed.append((.udp, 4011)) }
    let closed = needed.filter { transport, number in
      !ports.contains { $0.transport == transport && $0.range.numbers.contains(number) }
    }
    guard !closed.isEmpty else { return nil }
    let names = closed.map { "\($0.transport.rawValue) \($0.number)" }.joined(separator: ", ")
    return Diagnostic(
      SiteRules.closedServerPorts,
      "the boot server is \(identity), and no service opens \(names) in its firewall",
      at: span, help: "add them to the `ports` of one of its services, or open them in a module",
      severity: hasOwnModules ? .note : .warning)
  }
}
