internal import Diagnostics
internal import FleetModel

/// Finds ports that two services of a node, or a service and the system, would both listen on.
enum PortConflictCheck {
  static let lockoutRule: Rule = Rule(
    "FL131", "range-closes-ssh",
    finds:
      "A range of TCP ports that is not open to everyone, and contains port 22 or the node's `access.port`.",
    why: "The firewall would close ssh with the rest of the range, and lock operators out.",
    example: "ports: {low: {tcp: 20-25, from: [peers]}}",
    instead: "ports: {ftp: {tcp: 20-21, from: [peers]}, mail: {tcp: 23-25, from: [peers]}}")

  /// A port of a service.
  private struct Listener {
    let service: Name
    let port: Port
    /// The one address that the profile declares for the port, or `nil` for all addresses.
    let address: String?

    /// Whether imagegen binds the address, or tells it to the program. Otherwise the program may listen anywhere.
    var isAddressEnforced: Bool { port.socket != nil || port.hasListenReference }
    var span: Span? { port.number.span ?? port.name.span }
    var title: String { "\(port.transport.rawValue) \(port.isRange ? "range" : "port") \(port.range)" }
  }

  static func report(on node: Node) -> Report {
    var report = Report()
    var listeners: [Listener] = []
    for service in node.services {
      for port in service.ports {
        let listener = Listener(service: service.name.value, port: port, address: address(of: port, on: node))
        let conflicts = listeners.filter {
          $0.port.transport == port.transport && $0.port.range.numbers.overlaps(port.range.numbers)
        }.compactMap { conflict(of: listener, with: $0, on: node) }
        if let conflict = conflicts.first(where: { $0.severity == .error }) ?? conflicts.first {
          report.add(conflict)
        }
        if let lockout = lockout(by: listener, on: node) {
          report.add(lockout)
        } else if service.existingUnit == nil, let conflict = systemConflict(of: listener, on: node) {
          report.add(conflict)
        }
        listeners.append(listener)
      }
    }
    return report
  }

  /// Returns the address that `{listen: PORT}` gives, unless that is a wildcard.
  private static func address(of port: Port, on node: Node) -> String? {
    if port.isLoopback { return "127.0.0.1" }
    guard let network = port.network?.value else { return nil }
    return node.allAddresses.first { $0.network.name.value == network }?.address.value.description
  }

  /// Returns the finding for two ports with a common number, or `nil` if they are known to have different addresses.
  private static func conflict(of listener: Listener, with earlier: Listener, on node: Node) -> Diagnostic? {
    let haveOwnAddresses =
      listener.address != nil && earlier.address != nil && listener.address != earlier.address
    let unenforced = [listener, earlier].first { !$0.isAddressEnforced }
    if haveOwnAddresses, unenforced == nil { return nil }

    let networks = [listener, earlier].compactMap { $0.port.network?.value }
    let areInDifferentNetworks = Set(networks).count == 2
    let related = earlier.port.number.span.map { [Label("first used", at: $0)] } ?? []
    let other = "\(earlier.service) (\(earlier.port.name.value))"
    if listener.port.isRange || earlier.port.isRange {
      return Diagnostic(
        FleetRules.portOwnedTwice,
        "\(listener.title) of \(listener.service) overlaps \(earlier.title) of \(other)", at: listener.span,
        related: related, help: "change one of the two, so that they have no number in common",
        severity: areInDifferentNetworks ? .warning : .error, node: node.name.value.description)
    }
    if haveOwnAddresses, let unenforced {
      return Diagnostic(
        FleetRules.portOwnedTwice,
        "\(listener.title) of \(listener.service) is also used by \(other), and either may listen on all addresses",
        at: listener.span, related: related, help: helpForBinding(unenforced),
        severity: areInDifferentNetworks ? .note : .error, node: node.name.value.description)
    }
    return Diagnostic(
      FleetRules.portOwnedTwice, "\(listener.title) of \(listener.service) is already used by \(other)",
      at: listener.span, related: related, help: "change one of the two ports",
      severity: areInDifferentNetworks ? .warning : .error, node: node.name.value.description)
  }

  /// Returns the port of sshd that is among a port's numbers.
  private static func sshPort(in port: Port, on node: Node) -> Int? {
    guard port.transport == .tcp else { return nil }
    return (node.access.listeningPorts?.value ?? [22]).first(where: port.range.numbers.contains)
  }

  /// Returns the error for a range with which the firewall would close ssh.
  private static func lockout(by listener: Listener, on node: Node) -> Diagnostic? {
    let port = listener.port
    guard port.isRange, node.hasFirewall.value, !port.isForClients || port.network != nil,
      let number = sshPort(in: port, on: node)
    else { return nil }
    return Diagnostic(
      lockoutRule, "\(listener.title) of \(listener.service) would close port \(number), which ssh uses",
      at: listener.span, help: "leave \(number) out, with one range below it and one above it",
      node: node.name.value.description)
  }

  /// Checks the ports that every NixOS node listens on, unless one of the user's modules moves them.
  ///
  /// On other systems sshd may have moved. If it has not, the firewall rule for this port locks operators out.
  private static func systemConflict(of listener: Listener, on node: Node) -> Diagnostic? {
    let port = listener.port
    let isNixOS = node.target.isNixOS
    if let number = sshPort(in: port, on: node) {
      guard isNixOS || node.hasFirewall.value else { return nil }
      return Diagnostic(
        FleetRules.portOwnedTwice, "tcp port \(number) is already used by sshd", at: listener.span,
        help: "use another port", severity: !node.ownModules.isEmpty ? .note : isNixOS ? .error : .warning,
        node: node.name.value.description)
    }
    guard isNixOS, port.range.numbers.contains(53), listener.address == nil || !listener.isAddressEnforced
    else { return nil }
    let isCertain = listener.address == nil
    return Diagnostic(
      FleetRules.portOwnedTwice,
      "\(port.transport.rawValue) port 53 is already used by systemd-resolved at 127.0.0.53"
        + (isCertain ? "" : ", and \(listener.service) may listen on all addresses"),
      at: listener.span, help: helpForBinding(listener),
      severity: isCertain && node.ownModules.isEmpty ? .warning : .note, node: node.name.value.description)
  }

  private static func helpForBinding(_ listener: Listener) -> String {
    guard !listener.port.isRange else { return "leave that port out of the range" }
    let binding = "give \(listener.service) its address with `{listen: \(listener.port.name.value)}`"
    guard listener.address == nil else { return binding }
    return "set the port's `network` to one in which the node has a fixed address, and " + binding
  }
}
