public import Diagnostics
public import FleetModel

/// What the key of a request may change in a root.
public struct RootRights: Hashable, Sendable {
  /// Whether it may change no machine's state.
  public var onlyPublishes: Bool
  /// `nil` for all fleets.
  public var fleet: Name?

  public init(onlyPublishes: Bool = false, fleet: Name? = nil) {
    (self.onlyPublishes, self.fleet) = (onlyPublishes, fleet)
  }

  public var isLimited: Bool { self != RootRights() }

  public func covers(_ other: Name?) -> Bool { fleet == nil || fleet == other }

  /// The refusal of an act, which ends the sentence "this key may not".
  public func refusal(to act: String) -> CommandFailure {
    let limits: String = (onlyPublishes ? " --only publish" : "") + (fleet.map { " --fleet \($0)" } ?? "")
    return CommandFailure(
      status: .findings, message: "this key may not \(act): the boot server limits it with\(limits)",
      help: "use an operator's key, or run the command on the boot server")
  }
}
