public import Diagnostics

/// A script for what only a service itself can do on a running node: a backup, a new user, the removal of a member.
public struct ServiceTask: Sendable {
  /// When it runs, besides on request.
  public enum Trigger: String, CaseIterable, Sendable {
    /// Only on request.
    case manual
    /// On each ready node, before it changes.
    case beforeUpdate = "before-update"
    /// On each node, after its step or its way back.
    case afterUpdate = "after-update"
    /// On one node, with the staged release, before the service changes anywhere.
    case beforeRollout = "before-rollout"
    /// On the node that leads, before its service restarts.
    case stepDown = "step-down"
    /// On one ready node, after the last node has changed.
    case afterRollout = "after-rollout"
    /// On another voter, when a node leaves the cluster.
    case removeMember = "remove-member"
    /// On a node that lacks its data, with the staged release, if the operator asks for that.
    case restore
    /// In the runbook's chaos drill: it writes and reads, so it fails without a quorum.
    case drill
  }

  /// As whom it runs.
  public enum Runner: String, CaseIterable, Sendable {
    /// The account that the service runs as, whoever chooses that.
    case service
    case root
  }

  /// What a rollout does to a node, other than giving it a new release.
  public enum Step: String, CaseIterable, Sendable {
    case upgrade, restart, reboot, rollback, secrets
  }

  /// Its name in the service.
  public var name: Name
  /// A POSIX shell script.
  public var script: String
  /// Where the profile has the script.
  public var span: Span?
  /// When it runs.
  public var trigger = Trigger.manual
  /// `nil` for the service's static user, or else root.
  public var runner: Runner?
  /// The other steps that a task before an update runs before.
  public var otherSteps: Set<Step> = []
  /// What it does, in one line.
  public var description: String?
  /// Variables besides those of the service.
  public var environment: [EnvironmentEntry] = []
  /// Those that contain secrets, with those of the service that it does not set itself.
  public var secretVariables: [SecretVariable] = []
  /// Arguments that the runbook shows.
  public var example: [String] = []
  /// After which it is killed.
  public var timeout = TimeSpan.seconds(300)

  /// Whether earlier releases cannot work with what it leaves.
  public var isOneWay: Bool = false
  /// When a timer runs it, as `OnCalendar=` says it.
  public var schedule: Sourced<String>?
  /// The file from which that unit reads `secretVariables`.
  public var secretEnvironment: Sourced<TargetPath>?

  /// Whether a rollout runs it with the programs and files of the next release.
  public var usesNextRelease: Bool { trigger == .beforeRollout || trigger == .restore }

  /// Makes a task that runs on request.
  public init(name: Name, script: String) {
    self.name = name
    self.script = script
  }
}

extension Service {
  /// The name under which systemd allocates its dynamic user; `nil` if the service's name cannot be an account's, and
  /// systemd makes one up for each unit.
  public var dynamicUser: AccountName? {
    AccountName(name.value.description).flatMap { $0 == .root ? nil : $0 }
  }

  /// Its state directories below /var/lib. Each instance of a template has its own.
  public var statePaths: [String] {
    state.flatMap { directory in
      instances.isEmpty ? [directory.path.value] : instances.map { "\(directory.path.value)/\($0.value)" }
    }
  }

  /// The name of a scheduled task's service and timer, without their suffixes.
  public func unitName(of task: ServiceTask) -> String { "\(unitName.value)-\(task.name)" }

  /// The file of a release that changes whenever a task before the rollout is due; relative to the root.
  public func stamp(of task: ServiceTask) -> String { "etc/imagegen/tasks/\(name.value).\(task.name)" }
}
