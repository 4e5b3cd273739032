internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import NodeUnits
internal import RolloutPlanning

extension DeploymentNode {
  /// Ports that the profile opens and ufw closes. Health checks cannot tell, as they run on the node itself.
  func ufwFindings(_ answer: NodeAnswer) -> Report {
    var report: Report = Report()
    if let fault = answer.ufwFault, !PortAccess(profile).openings.isEmpty {
      report = finding(
        HostRules.closedByUfw, "has enabled ufw, which may close its ports: \(RolloutTalk.printable(fault))",
        help: "run `ufw status` on the node, and check that it allows the profile's ports")
    }
    guard let ipv4 = UfwRules(answer.ufw, prefix: "ufw") else { return report }
    let ipv6: UfwRules? = UfwRules(answer.ufw6, prefix: "ufw6")
    var told: Set<String> = []
    for opening in PortAccess(profile).openings {
      let (port, transport): (Int, String) = (Int(opening.number.value), opening.transport.rawValue)
      let rule: String =
        opening.callers.map { "proto \(transport) from \($0) to any port \(port)" } ?? "\(port)/\(transport)"
      let rules: UfwRules? = opening.isIPv6 ? ipv6 : ipv4
      guard let obstacle = rules?.obstacle(to: port, opening.transport, from: opening.callers),
        told.insert(rule).inserted
      else { continue }
      let first: String =
        obstacle == .rule ? "delete the rule that denies it, which `ufw status numbered` shows, then " : ""
      report.merge(
        finding(
          HostRules.closedByUfw,
          "runs ufw, which closes \(transport) port \(port) to \(opening.callers?.description ?? "clients")",
          help: first + "run `ufw allow \(rule)` on the node"))
    }
    return report
  }
}
