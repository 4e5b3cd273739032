internal import Diagnostics
internal import FleetModel

/// Finds restrictions of sshd's port that lock `deploy` out.
enum SSHPortCheck {
  static let lockoutRule: Rule = .init(
    "FL134", "ssh-closed-to-deploy", .warning,
    finds: "A port of sshd that the firewall closes at the address to which imagegen connects.",
    why: "A rollout over that connection is refused, and a newly installed node cannot be reached.",
    example:
      "ports: {ssh: {tcp: 22, network: mesh, from: [peers]}}  # while ssh connects to the address in lan",
    instead: "access: {ssh: 10.21.0.1}  # the node's address in mesh",
    ignoreWhen:
      "Your resolver or your ssh configuration leads the node's name to an address at which the port is open."
  )

  static func report(on node: Node) -> Report {
    var report = Report()
    guard node.hasFirewall.value else { return report }
    for port in node.restrictedSSHPorts {
      if let finding = lockout(by: port, on: node) { report.add(finding) }
    }
    return report
  }

  /// Returns the warning for a port that does not answer at the address of `access.ssh`, or else at the node's first one.
  private static func lockout(by port: Port, on node: Node) -> Diagnostic? {
    guard port.range.numbers.contains(node.access.port.map { Int($0.value.value) } ?? 22) else { return nil }
    let name = node.name.value.description
    if port.admitsOnlyOwnNode {
      return Diagnostic(
        lockoutRule, "the firewall closes port \(port.range) of sshd to every other host", at: port.name.span,
        help: "add `from` to the port, with `peers` or the addresses of your operators", node: name)
    }
    let target = node.sshAddress ?? IPAddress(node.access.sshHost.value)
    guard let network = port.network?.value,
      let used = node.allAddresses.first(where: { $0.address.value == target }),
      used.network.name.value != network,
      let admitted = node.allAddresses.first(where: { $0.network.name.value == network })
    else { return nil }
    return Diagnostic(
      lockoutRule,
      "port \(port.range) of sshd answers only in network \(network), but ssh connects to \(used.address.value)",
      at: port.name.span, help: "set `access: {ssh: \"\(admitted.address.value)\"}` for \(name)", node: name)
  }
}
