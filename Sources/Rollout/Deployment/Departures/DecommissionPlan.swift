public import Diagnostics
public import Encodings
public import FleetAccess

/// A plan that ends a node's part in its fleet.
public protocol DecommissionPlan: Sendable {
  /// The findings of the plan's checks.
  var report: Report { get }
  /// The plan as text, which follows the fleet's name.
  var text: String { get }
  /// The plan as JSON.
  var json: JSONValue { get }
  /// Whether there is nothing to do.
  var isEmpty: Bool { get }
  /// Returns the line that says what was done and what to do next.
  func summary(suggestions: CommandSuggestions) -> String
  /// Executes the plan on the nodes, and returns the findings.
  func execute(with deployer: Deployer, progress: ProgressLog) async throws -> Report
}
