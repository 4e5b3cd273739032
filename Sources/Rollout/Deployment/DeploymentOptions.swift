internal import Bundles
internal import Diagnostics
public import FleetAccess
public import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// The operator's options for a rollout.
public struct DeploymentOptions: Sendable {
  /// The kind of job, named after what the nodes should have afterwards. Each has its own `PhaseSequence`.
  public enum Goal: Hashable, Sendable {
    /// The release that was built, and the secrets that exist now.
    case release
    /// The release that they have, and the secrets that exist now.
    case secrets
    /// A release that they had before, and the secrets that they have.
    case rollback
    /// The release that they have, on the newest packages.
    case upgrade
    /// The release that they have, with new processes of these services.
    case restart(Set<Name>)
  }

  /// The release that a rollback returns to.
  public enum RollbackDestination: Hashable, Sendable {
    /// The release that the nodes of the last rollout ran before it.
    case beforeLastRollout
    /// The release before the newest one that runs.
    case previous
    case version(String)
  }

  /// The condition under which a node reboots.
  public enum RebootPolicy: String, CaseIterable, Sendable {
    case never, needed, always
  }

  public var goal: Goal = .release
  public var rollbackDestination: RollbackDestination = .beforeLastRollout
  /// Whether only the nodes of the last rollout change, to the same releases.
  public var isResuming: Bool = false
  /// The nodes that may change.
  public var nodes: Set<Name> = []
  /// The node that changes first.
  public var canary: Name?
  /// The quorum groups that may lose their majority.
  public var interruptibleGroups: Set<Name> = []
  /// The interruptible groups whose voters all change in one step.
  public var simultaneousGroups: Set<Name> = []
  /// The nodes that `--without` leaves out.
  public var excludedNodes: Set<Name> = []
  /// The number of nodes of one service that restart together, or `nil` for a third.
  public var atOnce: AtOnce?
  /// The number of parallel jobs on the operator's machine. It does not affect the steps.
  public var jobs: Int = 1
  /// The options that say which secrets may change or be restored.
  public var secrets: SecretOptions = .init()
  /// The codes of waived rules: the installer's, and any of `toolRules`.
  public var skippedRules: [String] = []
  /// The entries of `keep` whose lines on the nodes are replaced with those of the profile.
  public var overwrittenLinePrefixes: [String] = []
  /// The way in which nodes that lack their data proceed.
  private(set) var dataChoice: DataChoice?
  /// The data directories whose files are moved aside before a restore.
  public var directoriesToSetAside: [String] = []
  /// Whether nodes take a release although they have run a later one.
  public var allowsDowngrade: Bool = false
  /// Whether nodes start the release. A lab's sandbox drill only installs it, so that no failure rolls it back.
  public var startsUnits: Bool = true
  /// The units that may fail under the new release.
  public var allowedFailures: Set<String> = []
  public var rebootPolicy: RebootPolicy = .never
  /// The seconds after its switch in which a node must be ready and reachable. If it is `nil`, the timeout
  /// follows from the start times of the node's services.
  public var confirmWithin: Int?

  /// The code that waives `validate` for services that a node does not run yet.
  public static let validationRule: String = StackRules.invalid.code.description
  /// The code with which nodes switch without trial instances.
  public static let trialInstanceRule: String = StackRules.failedTwin.code.description
  /// The waivable rules that the tool checks, and that the installer does not know.
  public static let toolRules: [String] = [
    validationRule, trialInstanceRule, ActivationRules.newHostID.code.description,
  ]

  /// The bounds of the default confirmation timeout, in seconds.
  private static let defaultTimeoutRange: ClosedRange<Int> = 120...86_400
  /// The seconds that the default confirmation timeout adds to a node's start time.
  private static let startMargin: Int = 30

  /// Creates the default options.
  public init() {}

  /// Sets `dataChoice` from `--restore` or `--start-empty`, whichever was given.
  public mutating func selectDataChoice(where isGiven: (_ option: String) -> Bool) {
    dataChoice = DataChoice.allCases.first { isGiven($0.rawValue) }
  }

  /// Returns the seconds in which a node must be ready and reachable after its switch.
  func confirmationTimeout(for node: FleetNode) -> Int {
    let range = Self.defaultTimeoutRange
    return confirmWithin ?? min(max(range.lowerBound, node.startSeconds + Self.startMargin), range.upperBound)
  }

  /// Returns the values of `--overwrite-kept` that apply to this node's files.
  func overwrittenLinePrefixes(for node: FleetNode) -> [String] {
    overwrittenLinePrefixes.filter { prefix in
      node.profile.services.flatMap(\.files).contains { $0.keep.map(\.value).contains(prefix) }
    }
  }

  /// Returns the arguments that pass options such as `--skip` and `--restore` on to the node's installer.
  func installerArguments(for step: DeploymentStep) -> [String] {
    let skipArguments = skippedRules.filter { !Self.toolRules.contains($0) }.flatMap { ["--skip", $0] }
    guard step.action == .install else { return skipArguments }
    var arguments = step.copiedDataDirectories.map { "--adopt=" + $0 }
    if let dataChoice { arguments.append("--" + dataChoice.rawValue) }
    arguments += directoriesToSetAside.map { "--set-aside=" + $0 }
    arguments += skipArguments
    arguments += overwrittenLinePrefixes(for: step.node).map { "--overwrite-kept=" + $0 }
    if allowsDowngrade, let sequence = step.targetRelease?.sequence {
      arguments += ["--allow-downgrade", "\(sequence)"]
    }
    return arguments
  }

  /// Returns the options that decide the order of the nodes.
  func orderingOptions(groupSizes: [Name: Int]) -> RolloutPlan.Choices {
    var ordering = RolloutPlan.Choices()
    ordering.canary = canary
    ordering.interrupted = interruptibleGroups
    ordering.atOnce = atOnce
    ordering.sizes = groupSizes
    ordering.together = simultaneousGroups
    ordering.without = excludedNodes
    return ordering
  }

  /// Whether the nodes get the current secrets.
  var sendsSecrets: Bool { goal == .release || goal == .secrets }

  /// Returns notes for the operator if the selected nodes omit the canary, or a node that shares a restored secret.
  public func notes(for fleet: ConnectedFleet) -> [String] {
    var notes: [String] = []
    if let canary, !nodes.contains(canary) {
      notes.append("--canary \(canary) has no effect, as that node is not among the chosen ones")
    }
    for secret in secrets.restored.sorted() where fleet.model.secrets[secret]?.scope.value == .fleet {
      let unselectedNodes = fleet.nodes.filter { node in
        !nodes.contains(node.name) && node.secrets.files.contains { $0.declaration?.name == secret }
      }.map(\.name)
      guard !unselectedNodes.isEmpty else { continue }
      notes.append(
        "\(secret) is shared, and keeps today's value on \(unselectedNodes.abridged); restore it there too before the next deploy"
      )
    }
    return notes
  }
}
