public import Diagnostics
public import FleetModel
internal import RolloutPlanning

extension Report {
  /// Merges the findings of several nodes, in order of name.
  public init(_ reports: [Name: Report]) {
    self.init()
    for (_, report) in reports.sorted(by: { $0.key < $1.key }) { merge(report) }
  }

  /// The exit status of a command for running nodes. It is 3 if the state of a node is unknown, or if
  /// another rollout holds the node.
  public var rolloutStatus: ExitStatus {
    let environmentRules = [RolloutRules.silentNode, RolloutRules.held, RolloutRules.lost, PowerRules.silent]
    let environmentCodes = environmentRules.map(\.code)
    if errors.diagnostics.contains(where: { environmentCodes.contains($0.code) }) { return .environment }
    return hasErrors ? .findings : .done
  }
}
