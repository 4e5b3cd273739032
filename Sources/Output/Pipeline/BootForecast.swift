public import BootSimulation
public import FleetModel
internal import NodeUnits
internal import UnitGraphs

/// The boot of a node as it is simulated, from its profile's estimates.
public enum BootForecast {
  /// What a node boots into.
  static let target = "multi-user.target"

  /// How long the node's units take.
  public static func estimates(for node: Node) -> StartEstimates {
    let said = StartTimes.estimates(for: node).map { ($0.unit, $0.milliseconds) }
    return StartEstimates(Dictionary(said, uniquingKeysWith: { first, _ in first }))
  }

  /// All that a timeline depends on.
  struct Key: Hashable, Sendable {
    let shape: UnitShape
    let systemdVersion: Int
    let milliseconds: [String: Int]
  }

  /// The boot's timeline, from a graph of the node's shape; `nil` where systemd would refuse to start the target.
  static func timeline(of draft: NodeDraft, _ graph: UnitGraph) -> Timeline? {
    let estimates = estimates(for: draft.node)
    let version = draft.node.target.systemdVersion.value
    let key = Key(
      shape: draft.shapeWithDropIns, systemdVersion: version, milliseconds: estimates.milliseconds)
    return draft.environment.timelines.value(for: key) {
      guard let target = graph.node(named: target) else { return nil }
      let outcomes = BootTransaction.outcomes(of: graph, target: target, systemdVersion: version)
      let boot = Boot(graph, outcomes: outcomes, estimates: estimates)
      return boot.jobs.nodes.isEmpty ? nil : boot.timeline
    }
  }
}
