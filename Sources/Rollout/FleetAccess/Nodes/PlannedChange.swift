public import FleetModel

/// The effect that a planned change has on the services of its node.
public protocol PlannedChange {
  /// The services that restart or reload, or `nil` if any of them may.
  var affectedServices: Set<Name>? { get }

  /// Returns whether the change may interrupt any of these services.
  func interrupts(any services: Set<Name>) -> Bool
}
