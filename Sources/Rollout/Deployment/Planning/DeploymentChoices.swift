internal import Bundles
internal import Diagnostics
public import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// What an operator decides about a rollout.
public struct DeploymentChoices: Sendable {
  /// What the nodes should have afterwards.
  public enum Goal: Hashable, Sendable {
    /// The release that was built, and the secrets that exist now.
    case release
    /// The release that they have, and the secrets that exist now.
    case secrets
    /// A release that they had before, and the secrets that they have.
    case rollback
    /// The release that they have, on the newest packages.
    case upgrade
    /// What they have, with new processes of these services.
    case restart(Set<Name>)
  }

  /// Where a rollback leads.
  public enum Destination: Hashable, Sendable {
    /// To what the nodes of the last rollout ran before it.
    case beforeLastRollout
    /// To the release before the newest one that runs.
    case previous
    case version(String)
  }

  /// Which nodes reboot.
  public enum Reboot: String, CaseIterable, Sendable {
    case never, needed, always
  }

  /// What the nodes should have afterwards.
  public var goal = Goal.release
  /// Where a rollback leads.
  public var destination = Destination.beforeLastRollout
  /// Whether only the nodes of the last rollout change, to the same releases.
  public var resumes = false
  /// The nodes that may change.
  public var nodes: Set<Name> = []
  /// The node that changes first.
  public var canary: Name?
  /// Groups that may lose their majority.
  public var interrupted: Set<Name> = []
  /// Those of them whose voters all change in one step.
  public var together: Set<Name> = []
  /// Nodes that are left out.
  public var without: Set<Name> = []
  /// How many nodes of one service restart together; `nil` for a third.
  public var atOnce: AtOnce?
  /// How much work the operator's machine does at the same time. It has no say in the steps.
  public var jobs = 1
  /// Which secrets may change or come back.
  public var secrets = SecretChoices()
  /// Rules of the nodes that are waived, and that of `validate`.
  public var skipped: [String] = []
  /// Entries of `keep` whose lines become the profile's.
  public var overwritten: [String] = []
  /// How nodes go on that lack their data.
  private(set) var data: DataChoice?
  /// The data directories whose files make way for a restore.
  public var directoriesToSetAside: [String] = []
  /// Whether nodes take a release although they have run a later one.
  public var allowsDowngrade = false
  /// Units that may fail under the new release.
  public var allowedFailures: Set<String> = []
  /// Which nodes reboot.
  public var reboot = Reboot.never
  /// Seconds after its switch in which a node must be ready and reached; `nil` for what its services may need.
  public var confirmWithin: Int?

  /// The code that waives `validate` for services that a node does not run yet.
  public static let validation: String = StackRules.invalid.code.description
  /// The code with which nodes switch without twins.
  public static let twins: String = StackRules.failedTwin.code.description
  /// Those that `skipped` may have besides the rules of the nodes.
  public static let ownWaivers: [String] = [validation, twins]

  /// Makes the default choices.
  public init() {}

  /// Takes `--restore` or `--start-empty`, whichever was given.
  public mutating func chooseData(by isGiven: (_ option: String) -> Bool) {
    data = DataChoice.allCases.first { isGiven($0.rawValue) }
  }

  func confirmation(of node: DeploymentNode) -> Int {
    confirmWithin ?? min(max(120, node.startSeconds + 30), 86_400)
  }

  /// Those that a node's files have.
  func overwrittenLines(of node: DeploymentNode) -> [String] {
    overwritten.filter { beginning in
      node.profile.services.flatMap(\.files).contains { $0.keep.map(\.value).contains(beginning) }
    }
  }

  /// What the installer is told to overlook.
  func waivers(for step: DeploymentStep) -> [String] {
    let sequence = allowsDowngrade && step.action == .install ? step.next?.sequence : nil
    let lines: [String] = step.action == .install ? overwrittenLines(of: step.node) : []
    let dataOptions: [String] =
      step.copiedData.map { "--adopt=" + $0 } + (data.map { ["--" + $0.rawValue] } ?? [])
    let setAside = directoriesToSetAside.map { "--set-aside=" + $0 }
    return (step.action == .install ? dataOptions + setAside : [])
      + skipped.filter { !Self.ownWaivers.contains($0) }.flatMap { ["--skip", $0] }
      + lines.map { "--overwrite-kept=" + $0 }
      + (sequence.map { ["--allow-downgrade", "\($0)"] } ?? [])
  }

  /// What decides the order.
  func order(sizes: [Name: Int]) -> RolloutPlan.Choices {
    var order = RolloutPlan.Choices()
    (order.canary, order.interrupted, order.atOnce, order.sizes) = (canary, interrupted, atOnce, sizes)
    (order.together, order.without) = (together, without)
    return order
  }
}
