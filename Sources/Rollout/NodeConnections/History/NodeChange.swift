public import Bundles
public import Encodings

/// What one run of `deploy` or `rollback` set out to do to a node, and how that ended.
public struct NodeChange: Hashable, Sendable {
  public enum Action: String, Sendable {
    /// Another release.
    case deploy
    /// The same release with other secrets or certificates.
    case secrets
    /// The same release once more.
    case repair
    case rollback
    /// The same release, with newer packages.
    case upgrade
    case restart
  }

  public enum Result: String, Sendable {
    /// The run has not got to the node's switch.
    case notStarted = "not-started"
    case inProgress = "in-progress"
    case done, failed
    /// The node has undone the change, as no confirmation came.
    case wentBack = "went-back"
  }

  /// A commit of the repository with the profiles.
  public struct Commit: Hashable, Sendable {
    public let id: String
    /// Whether the working tree had changes that were not committed.
    public let isDirty: Bool

    public init(id: String, isDirty: Bool) { (self.id, self.isDirty) = (id, isDirty) }
  }

  /// What the changes of one run share.
  public struct Run: Hashable, Sendable {
    public let id: String
    /// The first of the runs that bring one build: a canary and the rest, or a run and its `--resume`.
    public let rollout: String
    /// Who ran it, by their own account.
    public let operatorName: String
    /// Tells checkouts apart.
    public let checkout: String

    public init(id: String, rollout: String, operatorName: String, checkout: String) {
      (self.id, self.rollout, self.operatorName, self.checkout) = (id, rollout, operatorName, checkout)
    }
  }

  public let run: Run
  public let action: Action
  public let from: NodeStatus.Release?
  public let to: NodeStatus.Release
  public var commit: Commit?
  /// Names of the secrets that it replaces.
  public var secrets: [String] = []
  /// Names of the declared secrets in each file that it delivers, by path.
  public var secretFiles: [String: [String]] = [:]
  /// The file of the store that each `SERVICE/CREDENTIAL` of its release is read from.
  public var readings: [String: String] = [:]
  /// Fingerprints of the ssh keys that its release admits; `nil` if they were not recorded.
  public var logins: [String]?
  /// The addresses that its release has of the node itself and of its peers, by node.
  public var addresses: [String: [String]] = [:]
  /// The before-rollout tasks of its release, or `nil` if it has none or they were not recorded.
  public var taskStamps: TaskStamps?
  /// Whether tasks are still to follow its rollout.
  public var owesTasks = false
  /// When the run began, in seconds since 1970 by the node's clock.
  public internal(set) var time = 0
  public internal(set) var result = Result.notStarted
  /// Whether the node has kept it. A task or a reboot can still fail after that.
  public internal(set) var isConfirmed = false
  /// Why it failed.
  public internal(set) var reason: String?

  public init(_ run: Run, _ action: Action, from: NodeStatus.Release?, to: NodeStatus.Release) {
    (self.run, self.action, self.from, self.to) = (run, action, from, to)
  }

  public var changesRelease: Bool { action == .deploy || action == .rollback }

  /// Whether two nodes got their releases from one rollout, which several operators may have shared.
  public func sharesRollout(with other: NodeChange) -> Bool {
    run.rollout == other.run.rollout
      || to.sequence == other.to.sequence && from?.sequence != to.sequence
        && other.from?.sequence != to.sequence
  }

  /// What the node stores. It adds the time, and later events tell the result.
  var planned: JSONValue {
    let known: JSONValue? =
      addresses.isEmpty
      ? nil : JSONValue.object(addresses.map { JSONValue.Member($0.key, .strings($0.value)) }).sorted
    return .object([
      "run": .string(run.id), "rollout": .string(run.rollout), "operator": .string(run.operatorName),
      "checkout": .string(run.checkout), "action": .string(action.rawValue), "from": from?.json,
      "to": to.json,
      "commit": commit.map { .string($0.id) }, "dirty": commit.map { .bool($0.isDirty) },
      "secrets": .strings(secrets), "tasks": .bool(owesTasks),
      "files": JSONValue.object(secretFiles.map { JSONValue.Member($0.key, .strings($0.value)) }).sorted,
      "readings": readings.isEmpty
        ? nil : JSONValue.object(readings.map { JSONValue.Member($0.key, .string($0.value)) }).sorted,
      "logins": logins.map { .strings($0) }, "addresses": known,
      "taskDigests": taskStamps.map { stamps in
        JSONValue.object(stamps.digests.map { JSONValue.Member($0.key, .string($0.value)) }).sorted
      },
      "oneWayTasks": .strings(ifAny: taskStamps?.oneWayTasks ?? []),
      "programDigests": taskStamps.map { stamps in
        JSONValue.object(stamps.programs.map { JSONValue.Member($0.key, .string($0.value)) }).sorted
      },
    ])
  }

  init?(planned json: JSONValue, time: Int) {
    guard let id = json["run"]?.text, let action = json["action"]?.text.flatMap(Action.init),
      let to = NodeStatus.Release(json: json["to"])
    else { return nil }
    let run = Run(
      id: id, rollout: json["rollout"]?.text ?? id, operatorName: json["operator"]?.text ?? "",
      checkout: json["checkout"]?.text ?? "")
    self.init(run, action, from: NodeStatus.Release(json: json["from"]), to: to)
    commit = json["commit"]?.text.map { Commit(id: $0, isDirty: json["dirty"] == .bool(true)) }
    secrets = json["secrets"]?.elements?.compactMap(\.text) ?? []
    for file in json["files"]?.members ?? [] {
      secretFiles[file.key] = file.value.elements?.compactMap(\.text)
    }
    for reading in json["readings"]?.members ?? [] { readings[reading.key] = reading.value.text }
    for node in json["addresses"]?.members ?? [] {
      addresses[node.key] = node.value.elements?.compactMap(\.text)
    }
    logins = json["logins"]?.elements?.compactMap(\.text)
    if let members = json["taskDigests"]?.members {
      var digests: [String: String] = [:]
      for member in members { digests[member.key] = member.value.text }
      var programs: [String: String] = [:]
      for member in json["programDigests"]?.members ?? [] { programs[member.key] = member.value.text }
      taskStamps = TaskStamps(
        sequence: to.sequence ?? 0, digests: digests,
        oneWayTasks: json["oneWayTasks"]?.elements?.compactMap(\.text) ?? [], programs: programs)
    }
    (owesTasks, self.time) = (json["tasks"] == .bool(true), time)
  }

  /// For the JSON of `history`, `status` and the plan.
  public var json: JSONValue {
    .object([
      "time": .string(Timestamp(secondsSince1970: time).text), "action": .string(action.rawValue),
      "from": from.map { .string($0.version) }, "version": .string(to.version),
      "sequence": to.sequence.map { .integer($0) }, "release": .string(to.digest),
      "commit": commit.map { .string($0.id) }, "dirty": commit.map { .bool($0.isDirty) },
      "operator": .string(run.operatorName), "run": .string(run.id), "secrets": .strings(secrets),
      "result": .string(result.rawValue), "reason": reason.map { .string($0) },
    ])
  }
}
