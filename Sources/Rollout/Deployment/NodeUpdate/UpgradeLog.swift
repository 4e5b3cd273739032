internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import RolloutPlanning
internal import Synchronization

/// Collects the results of apt on the nodes of an upgrade.
final class UpgradeLog: Sendable {
  private let results: Mutex<[Name: UpgradeResult]> = .init([:])

  /// The summary of all recorded results.
  var summary: String { Self.summary(of: results.withLock { Array($0.values) }) }

  /// Stores a node's result and logs each upgraded package. Returns warnings about packages that were kept
  /// back, and about repositories that the node could not reach.
  func record(_ result: UpgradeResult, of node: FleetNode, context: ExecutionContext) -> Report {
    results.withLock { $0[node.name] = result }
    if result.upgraded.isEmpty { context.log("has upgraded no package", on: node) }
    for package in result.upgraded { context.log("has upgraded \(package.text)", on: node) }
    var report = Self.keptBackWarnings(for: result, on: node, suggestions: context.suggestions)
    for address in result.unread {
      report.merge(
        node.finding(
          HostRules.keptBack, message: "has upgraded without \(terminalSafe(address)), which it cannot reach",
          help:
            "outside the lab, remove APT::Update::Error-Mode from the node's apt.conf to make this an error"))
    }
    return report
  }

  /// Returns a phrase that counts the upgraded nodes and the packages that were kept back.
  static func summary(of results: [UpgradeResult]) -> String {
    let upgradedCount = results.count { !$0.upgraded.isEmpty }
    let keptBackCount = Set(results.flatMap(\.keptBack).map(\.name)).count
    let allNodes = countPhrase(results.count, noun: "node")
    let summary =
      switch upgradedCount {
      case 0: "no package changed on \(allNodes)"
      case results.count: "\(allNodes) upgraded"
      default: "\(upgradedCount) of \(allNodes) upgraded"
      }
    guard keptBackCount > 0 else { return summary }
    return summary + ", with \(countPhrase(keptBackCount, noun: "package")) kept back,"
  }

  /// Returns up to two warnings about packages that apt has kept back: for those on hold, and for the others.
  private static func keptBackWarnings(
    for result: UpgradeResult, on node: FleetNode, suggestions: CommandSuggestions
  ) -> Report {
    var report = Report()
    for isHeld in [true, false] {
      let packages = result.keptBack.filter { $0.isHeld == isHeld }
      guard !packages.isEmpty else { continue }
      let aptCommand = isHeld ? "apt-mark unhold " : "apt-get -s install "
      let names = terminalSafe(packages.map(\.name).joined(separator: " "))
      let command = suggestions.command(running: aptCommand + names, on: node.name.description)
      let message = "has kept back " + terminalSafe(packages.map(\.text).joined(separator: ", "))
      let help =
        isHeld
        ? "unless the hold is wanted, run `\(command)`, then `\(suggestions.retry)`"
        : "run `\(command)` to see what apt would have to do"
      report.merge(node.finding(HostRules.keptBack, message: message, help: help))
    }
    return report
  }
}
