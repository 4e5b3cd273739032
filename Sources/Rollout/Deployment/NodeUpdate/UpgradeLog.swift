internal import FleetAccess
internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import RolloutPlanning
internal import Synchronization

/// What apt has done on the nodes of an upgrade.
final class UpgradeLog: Sendable {
  private let results: Mutex<[Name: UpgradeResult]> = Mutex([:])

  /// Names every package, and warns of those that the node still lacks.
  func record(_ result: UpgradeResult, of node: FleetNode, context: ExecutionContext) -> Report {
    results.withLock { $0[node.name] = result }
    if result.upgraded.isEmpty { context.log("has upgraded no package", on: node) }
    for package in result.upgraded { context.log("has upgraded \(package.text)", on: node) }
    var report: Report = Report()
    for isHeld in [true, false] {
      let packages: [UpgradeResult.Package] = result.keptBack.filter { $0.isHeld == isHeld }
      guard !packages.isEmpty else { continue }
      let verb: String = isHeld ? "apt-mark unhold " : "apt-get -s install "
      let command: String = context.suggestions.command(
        running: verb + terminalSafe(packages.map(\.name).joined(separator: " ")), on: node.name.description)
      report.merge(
        node.finding(
          HostRules.keptBack,
          message: "has kept back " + terminalSafe(packages.map(\.text).joined(separator: ", ")),
          help: isHeld
            ? "unless the hold is wanted, run `\(command)`, then `\(context.suggestions.retry)`"
            : "run `\(command)` to see what apt would have to do"))
    }
    for address in result.unread {
      report.merge(
        node.finding(
          HostRules.keptBack, message: "has upgraded without \(terminalSafe(address)), which it cannot reach",
          help:
            "outside the lab, remove APT::Update::Error-Mode from the node's apt.conf to make this an error"))
    }
    return report
  }

  var summary: String { Self.summary(of: results.withLock { Array($0.values) }) }

  static func summary(of results: [UpgradeResult]) -> String {
    let changed: Int = results.count { !$0.upgraded.isEmpty }
    let kept: Int = Set(results.flatMap(\.keptBack).map(\.name)).count
    let nodes: String = countPhrase(results.count, noun: "node")
    let done: String =
      changed == 0
      ? "no package changed on \(nodes)"
      : (changed == results.count ? "" : "\(changed) of ") + "\(nodes) upgraded"
    return done + (kept == 0 ? "" : ", with \(countPhrase(kept, noun: "package")) kept back,")
  }
}
