internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// Everything that a plan is computed from. `FactGatherer` fills it in.
struct PlanFacts: Sendable {
  @Indirect private(set) var fleet: ConnectedFleet
  @Indirect private(set) var options: DeploymentOptions
  @Indirect private(set) var checkout: Checkout
  /// The name under which this operator holds leases.
  let runName: String
  var previousRollout: PreviousRollout
  let removals: RemovalRecord

  /// The selected nodes and all voters, with their secrets and releases.
  var nodes: [FleetNode]
  /// The nodes' state, or `nil` if they were not queried.
  var snapshot: FleetSnapshot?
  /// The snapshot together with the unselected nodes that a moving service or a new address concerns.
  var extendedSnapshot: FleetSnapshot?
  var keyHandover: KeyHandover = .init()
  var removedSecrets: [Name: RemovedSecrets] = [:]
  var rollbackTargets: [Name: RollbackTarget] = [:]
  /// The step of each node that changes. Each round of gathering adds its results to the steps.
  var steps: [Name: DeploymentStep] = [:]
  /// The data directories that change, or `nil` before the last round of gathering.
  var data: DataChanges?

  /// The findings from comparing the secret store with the nodes.
  var trustFindings: Report = .init()
  /// The findings from evaluating NixOS systems, or from resolving rollback targets.
  var releaseFindings: Report = .init()
  /// The findings from comparing the next firewalls with the connections to the nodes.
  var lockoutFindings: Report = .init()
  /// The findings from building and copying NixOS systems.
  var systemBuildFindings: Report = .init()
  var nixWarnings: Report = .init()

  /// Whether this checkout may change the nodes. If it may not, the plan has no steps.
  var isTrusted: Bool { !trustFindings.hasErrors }

  var selectedNodes: [FleetNode] { nodes.filter { options.nodes.contains($0.name) } }
}
