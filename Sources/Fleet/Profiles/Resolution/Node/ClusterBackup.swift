internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import SystemdUnits

/// Adapts a node's backup to the fleet's clusters: when it runs, and what its script knows about them.
struct ClusterBackup {
  let node: Node
  let job: BackupJob
  let context: FleetContext
  /// The groups in which the node votes.
  let groups: [VoterGroup]

  private static let longestWaitInSeconds: Int = 3600

  /// Returns `nil` for a node without imagegen's backup script.
  init?(_ node: Node, in evaluation: Evaluation) {
    guard let job = BackupJob(node) else { return nil }
    self.node = node
    self.job = job
    context = evaluation.context
    groups = node.memberships.filter(\.votes).compactMap {
      VoterGroup($0.group, seenFrom: node, in: evaluation)
    }
  }

  /// Gives the job a time of its own among the voters, and the variable that describes the clusters to its script.
  func configure(_ node: inout Node) {
    guard let index = node.services.firstIndex(where: { $0.name.value == job.service.name.value }) else {
      return
    }
    let turn = job.stoppedUnits.isEmpty || groups.isEmpty ? nil : turn
    if let turn { node.services[index].tasks = job.service.tasks.map { stagger($0, for: turn) } }
    guard turn != nil || !dataFromPeers.isEmpty,
      let name = VariableName("IMAGEGEN_CLUSTER")
    else { return }
    let text = String(decoding: facts(turn: turn).compact, as: UTF8.self)
    let origin = Origin.standard("backup.cluster")
    node.services[index].environment.append(
      EnvironmentEntry(name: Sourced(name, origin), value: Sourced(text, origin)))
  }

  /// The node's place among the voters of its groups, and of all groups that share a voter with those.
  private var turn: (index: Int, count: Int) {
    var voters: Set<Name> = [node.name.value]
    let allGroups = context.fleet.groups.values.map { $0.voters.map(\.value) }
    while let group = allGroups.first(where: { !voters.isDisjoint(with: $0) && !voters.isSuperset(of: $0) }) {
      voters.formUnion(group)
    }
    return (voters.count { $0 < node.name.value }, voters.count)
  }

  /// Moves a task to the node's own minute, unless the node's file sets its schedule.
  private func stagger(_ task: ServiceTask, for turn: (index: Int, count: Int)) -> ServiceTask {
    guard turn.index > 0, let schedule = task.schedule, schedule.span?.source != node.name.span?.source,
      let event = CalendarEvent(schedule.value)
    else { return task }
    var task = task
    task.schedule = schedule.map { _ in event.staggered(turn: turn.index, of: turn.count).normalForm }
    return task
  }

  /// The saved directories and dumps that a replacement of the node gets from its peers.
  private var dataFromPeers: [String] {
    let dumps = node.services.filter { $0.isPostgreSQL && node.getsDataFromPeers($0) }.map { database in
      // Debian's unit for the cluster NAME is postgresql@VERSION-NAME.service.
      let name = database.unit.dropLast(".service".count).split(separator: "-", maxSplits: 1).dropFirst()
      return "/postgresql/\(name.first ?? "main").sql"
    }
    let directories = node.services.filter(node.getsDataFromPeers).flatMap(\.dataDirectories)
    return job.savedDirectories.intersection(directories)
      .subtracting(node.restoreScopes.flatMap(\.directories)).sorted() + dumps
  }

  /// Returns what backup-majority.sh reads. It stops the voter of a group that is not listed without asking.
  private func facts(turn: (index: Int, count: Int)?) -> JSONValue {
    guard let turn else { return .object(["fromPeers": .strings(dataFromPeers)]) }
    let guardedGroups = groups.filter {
      $0.canAskMajority && !job.interruptedGroups.contains($0.name.description)
    }
    let directories = node.services.filter { !$0.dataDirectories.isEmpty }.flatMap { service in
      service.startedUnits.map { JSONValue.Member($0, .strings(service.dataDirectories)) }
    }
    return .object([
      "fromPeers": .strings(dataFromPeers), "turn": .integer(turn.index), "turns": .integer(turn.count),
      "wait": .integer(waitInSeconds),
      "directories": .object(directories),
      "groups": .object(guardedGroups.map { JSONValue.Member($0.name.description, $0.json) }),
    ])
  }

  /// How long the job waits for the other voters. Half of its time remains for saving the other data.
  private var waitInSeconds: Int {
    let timeouts = job.service.tasks.filter { $0.schedule != nil }.map { Int($0.timeout.milliseconds / 1000) }
    return (timeouts.map { $0 / 2 } + [Self.longestWaitInSeconds]).min() ?? 0
  }
}
