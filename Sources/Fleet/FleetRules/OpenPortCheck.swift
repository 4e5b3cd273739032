internal import Diagnostics
internal import FleetModel

/// Finds ports whose `from` excludes clients although nothing keeps clients out.
enum OpenPortCheck {
  static let containerRule: Rule = .init(
    "FL112", "container-port-open", stopsOnlyReleases: true,
    finds: "A container's port that is not for clients, on a node without a firewall.",
    why: """
      The container shares the host's network, and most images listen on all addresses, so anyone can connect. If it \
      listens only where it should, or a firewall of your own closes the port, write `firewall: false`.
      """,
    example: "ports: {sql: {tcp: 5432, from: [local]}}  # beside `container`, without `firewall: true`",
    instead: "firewall: true  # for the node")
  static let rule: Rule = .init(
    "FL114", "port-not-restricted", stopsOnlyReleases: true,
    finds: "A port that is not for clients, which neither a firewall nor a loopback address restricts.",
    why: """
      `from` alone closes nothing, so anyone who reaches the node can connect. Without a firewall, only a port with \
      `from: [local]` is restricted, and only if `{listen: …}` or `socket: true` binds it. If the program listens only where \
      it should, or a firewall of your own closes the port, write `firewall: false`.
      """,
    example: "ports: {sql: {tcp: 5432, from: [peers]}}  # on Debian, without `firewall: true`",
    instead: "firewall: true  # for the node")

  static func report(on node: Node) -> Report {
    var report = Report()
    // A node that says `firewall: false` has accepted its open ports.
    guard node.firewall == nil, !node.hasFirewall.value else { return report }
    for service in node.services {
      for port in service.ports where node.enforcement(of: port) == .unenforced {
        guard !port.isForClients || node.isInUnmanagedNetwork(port) else { continue }
        let problem =
          port.isForClients
          ? "is only for its unmanaged network, but no firewall closes it on the node's own interfaces"
          : "is not for clients, but no firewall closes it to them"
        report.add(
          Diagnostic(
            service.container == nil ? rule : containerRule,
            "port \(port.range) of \(service.name.value) \(problem)",
            at: port.name.span, help: help(for: port, on: node), node: node.name.value.description))
      }
    }
    return report
  }

  private static func help(for port: Port, on node: Node) -> String {
    var fixes = ["set `firewall: true` for \(node.name.value) or in `defaults`"]
    if port.isLoopback, !port.isRange {
      fixes.append("give the program its address with {listen: \(port.name.value)}")
    } else if port.scopes.allSatisfy({ $0.span == nil }) {
      fixes.append("add `from: [clients]` if the port is public")
    }
    return fixes.joined(separator: ", or ") + "; to accept the open port, set `firewall: false`"
  }
}
