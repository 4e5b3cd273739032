/// A command that the units of the first boot run.
enum FirstBootCommand: String {
  case detect, health, join, bootstrap, setup
  case clusterHealth = "cluster-health"

  /// The name of the operation in logs. Forming and joining a cluster share a name, as they share a unit.
  var operation: String {
    switch self {
    case .detect: "detect"
    case .health: "health-check"
    case .join, .bootstrap: "cluster-join"
    case .setup: "initial-setup"
    case .clusterHealth: "cluster-health"
    }
  }

  /// The exit status for an invalid command line or configuration.
  var misconfigurationStatus: Int32 { self == .detect ? 2 : 3 }
}
