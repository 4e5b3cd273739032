internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import NodeUnits
internal import RolloutPlanning

/// Checks that the firewall of a node's next release admits the ssh connection that delivers it.
///
/// The active release admits that connection, or the node would not have answered.
struct LockoutCheck {
  let node: FleetNode

  /// A NixOS module with one of these words may admit callers that the profile does not know.
  private static let openingWords: [String] = ["trustedInterfaces", "extraInputRules", "firewall.enable"]

  private var profile: Node { node.profile }

  /// Whether the next release restricts a port that may be sshd's. Only then is the node asked for its addresses.
  var isNeeded: Bool {
    guard profile.hasFirewall.value, profile.ownConfiguration == nil else { return false }
    let sshPorts =
      (profile.access.listeningPorts?.value ?? [22])
      + profile.restrictedSSHPorts.map(\.range.numbers.lowerBound)
    return sshPorts.contains { restriction(ofPort: $0) != nil }
  }

  /// Returns the findings, given the addresses of the connection if the node knows them.
  func report(onLoginFrom login: LoginAddresses?) -> Report {
    guard let login, let client = IPAddress(login.client), let server = IPAddress(login.server) else {
      return node.finding(
        HostRules.lockout, message: "restricts ssh, and does not say from which address it is reached",
        help: "check that `from` admits you, or the node will roll the release back", severity: .warning)
    }
    // The firewall does not filter the node's own connections, such as the end of a tunnel.
    guard client != server, !login.client.hasPrefix("127.") else { return Report() }
    let numbers = nextPorts(insteadOf: login.serverPort)
    guard !numbers.contains(where: { admits(client, at: server, port: $0) }), let number = numbers.first,
      let (service, port) = restriction(ofPort: number)
    else { return Report() }
    return node.finding(
      HostRules.lockout,
      message: "would close tcp \(number) at \(server) to \(client), from which this rollout reaches it",
      help: help(toAdmit: client, at: server, through: port, of: service))
  }

  /// Returns the ports at which the next connection may arrive. On NixOS, the release decides where sshd listens.
  private func nextPorts(insteadOf current: Int) -> [Int] {
    guard node.system.isWholeSystem, let configured = profile.access.listeningPorts?.value else {
      return [current]
    }
    return configured.contains(current) && current != 22 ? [current] : configured
  }

  /// Returns the declaration that closes a TCP port to some callers, or `nil` if everyone may reach it.
  private func restriction(ofPort number: Int) -> (service: Service, port: Port)? {
    if node.system.isWholeSystem {
      let isRestricted = profile.restrictedSSHPorts.contains { $0.range.numbers == number...number }
      guard profile.restrictsSSHOnNixOS, isRestricted, !mayBeOpenedByModule(number) else { return nil }
    }
    let declarations = profile.services.flatMap { service in
      service.ports.filter { $0.transport == .tcp && $0.range.numbers.contains(number) }.map { (service, $0) }
    }
    return declarations.contains { $0.1.isForClients && $0.1.network == nil } ? nil : declarations.first
  }

  /// Returns whether one of the user's own NixOS modules may open a port, which only its evaluation could tell.
  private func mayBeOpenedByModule(_ number: Int) -> Bool {
    profile.ownModules.flatMap(\.files).contains { file in
      let text = String(decoding: file.bytes, as: UTF8.self)
      let namesPort = text.split { !$0.isNumber }.contains("\(number)")
      return Self.openingWords.contains { text.contains($0) }
        || (text.contains("allowedTCPPort") && namesPort)
    }
  }

  private func admits(_ client: IPAddress, at server: IPAddress, port number: Int) -> Bool {
    restriction(ofPort: number) == nil
      || PortAccess(profile).openings.contains { opening in
        opening.transport == .tcp && opening.range.numbers.contains(number)
          && opening.isIPv6 == (client.width == 128) && opening.callers?.contains(client) != false
          && (opening.destination ?? server) == server
      }
  }

  private func help(toAdmit client: IPAddress, at server: IPAddress, through port: Port, of service: Service)
    -> String
  {
    let place = "the port \(port.name.value) of \(service.name.value)"
    let source = client.width == 128 ? "\"\(client)\"" : "\(client)"
    let scopes = port.scopes.map { $0.value.description.contains(":") ? "\"\($0.value)\"" : "\($0.value)" }
    let line = "`from: [\((scopes + [source]).joined(separator: ", "))]`"
    let addresses = profile.allAddresses.filter { $0.network.name.value == port.network?.value }.map(
      \.address.value)
    guard let address = addresses.first, !addresses.contains(server) else {
      return "write \(line) in \(place)"
    }
    return "set `access: {ssh: \"\(address)\"}` for \(node.name), to connect where \(place) is open; "
      + "or remove its `network`" + (port.isForClients ? "" : ", and write \(line) there")
  }
}
