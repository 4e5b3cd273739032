internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import RolloutPlanning
internal import SecretStore

/// The secrets and keys that `status` compares with the nodes. Anything unreadable is not compared.
struct StoreComparison {
  /// The selected nodes, with their secrets loaded.
  private(set) var nodes: [FleetNode]
  /// The checkout's keys, or `nil` if the fleet has its own flake or the store cannot be opened.
  let keys: CheckoutKeys?
  private(set) var report: Report

  /// Loads the nodes' secrets, and reports an unreadable store and nodes that do not trust the checkout.
  init(_ selectedNodes: [FleetNode], of fleet: ConnectedFleet, snapshot: FleetSnapshot) {
    nodes = selectedNodes
    let error = nodes.loadSecrets(from: selectedNodes.readContents(of: fleet.secrets))
    keys = fleet.model.hasOwnFlake ? nil : try? CheckoutKeys(fleet.secrets)
    report =
      keys?.trustFindings(for: nodes, snapshot: snapshot, suggestions: fleet.suggestions, severity: .warning)
      ?? Report()
    guard let error else { return }
    let isLocked = if case .locked = error { true } else { false }
    report.add(
      Diagnostic(
        RolloutRules.secrets, "secrets are not compared: \(error.message)", at: nil, help: error.help,
        severity: isLocked ? .note : .warning))
  }
}
