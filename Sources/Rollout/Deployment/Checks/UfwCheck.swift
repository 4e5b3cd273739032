internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import NodeUnits
internal import RolloutPlanning

/// Reports ports that the profile opens and ufw closes. Health checks miss them, as they run on the node
/// itself.
struct UfwCheck {
  let node: FleetNode
  let answer: NodeAnswer

  var report: Report {
    var report = Report()
    if let error = answer.ufwFault, !PortAccess(node.profile).openings.isEmpty {
      report = node.finding(
        HostRules.closedByUfw, message: "has enabled ufw, which may close its ports: \(terminalSafe(error))",
        help: "run `ufw status` on the node, and check that it allows the profile's ports")
    }
    guard let ipv4 = UfwRules(answer.ufw, prefix: "ufw") else { return report }
    let ipv6 = UfwRules(answer.ufw6, prefix: "ufw6")
    var reportedRules: Set<String> = []
    for opening in PortAccess(node.profile).openings {
      let port = opening.range.description.replacing("-", with: ":")
      let transport = opening.transport.rawValue
      let rule =
        opening.callers.map { "proto \(transport) from \($0) to any port \(port)" } ?? "\(port)/\(transport)"
      let rules = opening.isIPv6 ? ipv6 : ipv4
      let reasons = [opening.range.first, opening.range.last].compactMap {
        rules?.blockReason(forPort: Int($0.value), transport: opening.transport, from: opening.callers)
      }
      guard let reason = reasons.first, reportedRules.insert(rule).inserted else { continue }
      let firstStep =
        reason == .rule ? "delete the rule that denies it, which `ufw status numbered` shows, then " : ""
      report.merge(
        node.finding(
          HostRules.closedByUfw,
          message:
            "runs ufw, which closes \(transport) port \(opening.range) to \(opening.callers?.description ?? "clients")",
          help: firstStep + "run `ufw allow \(rule)` on the node"))
    }
    return report
  }
}
