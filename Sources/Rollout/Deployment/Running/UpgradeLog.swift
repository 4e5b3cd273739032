internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import RolloutPlanning
internal import Synchronization

/// What apt has done on the nodes of an upgrade.
final class UpgradeLog: Sendable {
  private let results: Mutex<[Name: UpgradeResult]> = Mutex([:])

  /// Names every package, and warns of those that the node still lacks.
  func add(_ result: UpgradeResult, of node: DeploymentNode, _ context: RunContext) -> Report {
    results.withLock { $0[node.name] = result }
    if result.upgraded.isEmpty { context.tell(node, "has upgraded no package") }
    for package in result.upgraded { context.tell(node, "has upgraded \(package.text)") }
    var report: Report = Report()
    for isHeld in [true, false] {
      let packages: [UpgradeResult.Package] = result.keptBack.filter { $0.isHeld == isHeld }
      guard !packages.isEmpty else { continue }
      let verb: String = isHeld ? "apt-mark unhold " : "apt-get -s install "
      let command: String = context.next.run(
        verb + RolloutTalk.printable(packages.map(\.name).joined(separator: " ")), on: node.name.description)
      report.merge(
        node.finding(
          HostRules.keptBack,
          "has kept back " + RolloutTalk.printable(packages.map(\.text).joined(separator: ", ")),
          help: isHeld
            ? "unless the hold is wanted, run `\(command)`, then `\(context.next.again)`"
            : "run `\(command)` to see what apt would have to do"))
    }
    for address in result.unread {
      report.merge(
        node.finding(
          HostRules.keptBack, "has upgraded without \(RolloutTalk.printable(address)), which it cannot reach",
          help:
            "outside the lab, remove APT::Update::Error-Mode from the node's apt.conf to make this an error"))
    }
    return report
  }

  var summary: String { Self.summary(of: results.withLock { Array($0.values) }) }

  static func summary(of results: [UpgradeResult]) -> String {
    let changed: Int = results.count { !$0.upgraded.isEmpty }
    let kept: Int = Set(results.flatMap(\.keptBack).map(\.name)).count
    let nodes: String = DeploymentPlan.count(results.count, "node")
    let done: String =
      changed == 0
      ? "no package changed on \(nodes)"
      : (changed == results.count ? "" : "\(changed) of ") + "\(nodes) upgraded"
    return done + (kept == 0 ? "" : ", with \(DeploymentPlan.count(kept, "package")) kept back,")
  }
}
