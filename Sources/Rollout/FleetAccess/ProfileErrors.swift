public import Diagnostics
public import FleetModel

/// The errors in profiles that a command uses nevertheless, and the nodes that they make unreachable.
public struct ProfileErrors: Sendable {
  public var errors: Report
  /// The errors of each node whose profile does not say how to reach it. The connected fleet omits these nodes.
  var unreachable: [Name: Report] = [:]

  /// Returns the nodes whose profiles say how to reach them.
  public func reachableNodes(among nodes: [Name]) -> [Name] { nodes.filter { unreachable[$0] == nil } }

  /// Returns the errors that make any of these nodes unreachable.
  public func findings(about nodes: some Sequence<Name>) -> Report {
    nodes.compactMap { unreachable[$0] }.reduce(into: Report()) { $0.merge($1) }
  }
}
