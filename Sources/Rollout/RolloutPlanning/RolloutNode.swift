public import FleetModel

/// A node as a rollout sees it.
public struct RolloutNode: Hashable, Sendable {
  /// What it was found to be.
  public enum State: Hashable, Sendable {
    /// A release is active, and it serves at least one of its groups.
    case ready
    /// A release is active, but it serves none of its groups.
    case unready
    /// It answers, and has no release yet.
    case bare
    /// It does not answer.
    case silent

    /// Whether its voters count.
    var isUp: Bool { self == .ready }
  }

  /// The node.
  public let name: Name
  /// What it was found to be.
  public let state: State
  /// Whether the rollout changes it.
  public let isStale: Bool
  /// Whether a new machine becomes a member of a cluster that exists already.
  public let joins: Bool
  /// Groups whose service is not ready on it, although others are.
  let downIn: Set<Name>
  /// Its services that are not ready.
  let stopped: Set<Name>
  /// The services that its change restarts; `nil` if that is not known, so all of them count.
  let restarts: Set<Name>?
  /// Whether it is the elected leader of one of them.
  public var leads: Bool = false

  var isJoining: Bool { joins && state == .bare }

  /// Describes a node.
  public init(
    _ name: Name, _ state: State, isStale: Bool, joins: Bool = false, downIn: Set<Name> = [],
    stopped: Set<Name> = [], restarts: Set<Name>? = nil
  ) {
    self.downIn = downIn
    self.name = name
    self.state = state
    self.isStale = isStale
    self.joins = joins
    self.stopped = stopped
    self.restarts = restarts
  }

  func restarts(_ service: Name) -> Bool { restarts?.contains(service) ?? true }
}
