internal import Bundles
public import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// What a rollout would do, from what was built and what the nodes answered. Carrying it out takes this same value.
public struct DeploymentPlan: Sendable {
  @Indirect private(set) var choices: DeploymentChoices
  /// The chosen nodes and all voters.
  let nodes: [DeploymentNode]
  /// `nil` if the nodes were not asked: each one then counts as ready, with an earlier release.
  let survey: FleetSurvey?
  /// Nodes that change, by name.
  let steps: [Name: DeploymentStep]
  /// This checkout's last rollout, unless another one has changed the nodes since.
  let earlier: RunRecord?
  @Indirect private(set) var checkout: Checkout
  /// What decided the order, and the order.
  @Indirect private(set) var order: RolloutPlan.Choices
  @Indirect private(set) var rollout: RolloutPlan
  @Indirect private(set) var moves: FleetMoves
  /// The services that one node of the fleet runs alone.
  let loneServices: Set<Name>
  /// The tasks that run once in the rollout, in order.
  private(set) var tasks: [PlannedTask] = []
  /// What happens before and after the steps.
  var keys: KeyHandover = KeyHandover()
  var removedSecrets: [Name: RemovedSecrets] = [:]
  var data: DataChanges = DataChanges()
  /// What speaks against it.
  public internal(set) var report = Report()

  /// - Parameters:
  ///   - services: The services of each node of the fleet.
  ///   - tiers: See `Tiers`.
  ///   - removed: Nodes that were taken out of their clusters since the last rollout, with their groups.
  ///   - starts: The steps in which a new fleet starts.
  init(
    _ nodes: [DeploymentNode], groups: [QuorumGroup], services: [Name: [Name]], tiers: [Name: Int] = [:],
    moves: FleetMoves, steps: [Name: DeploymentStep],
    survey: FleetSurvey?,
    earlier: RunRecord?, checkout: Checkout, removed: [Name: [Name]], choices: DeploymentChoices,
    starts: () -> [[Name]]
  ) {
    (self.nodes, self.steps, self.survey, self.earlier, self.choices) = (
      nodes, steps, survey, earlier, choices
    )
    self.checkout = checkout
    self.moves = moves
    loneServices = Set(
      Dictionary(grouping: services.values.joined(), by: \.self).filter { $1.count == 1 }.keys)
    let states = nodes.map { node in
      survey?.state(of: node, step: steps[node.name], interrupted: choices.interrupted)
        ?? RolloutNode(node.name, .ready, isStale: steps[node.name] != nil)
    }
    let isNew = states.allSatisfy { $0.state == .bare || $0.state == .silent }
    var order = choices.order(sizes: survey?.sizes(of: groups, removed: removed) ?? [:])
    (order.tiers, order.precedences) = (tiers, moves.precedences)
    self.order = order
    rollout = RolloutPlan(
      states, groups: groups, services: services, starts: isNew ? starts() : [], choices: order)
    tasks = PlannedTask.all(of: self)
  }

  var orderedSteps: [DeploymentStep] { nodes.compactMap { steps[$0.name] } }

  /// Chosen nodes that are as they should be, in order of name.
  var unchanged: [Name] { choices.nodes.filter { steps[$0] == nil }.sorted() }

  /// Whether any of the tasks follows the last node of its service.
  var hasFinalTasks: Bool { tasks.contains { $0.task.declared.trigger == .afterRollout } }

  /// Finds those, each with the node that runs it. A rollout that stopped still owes them. They also follow new secrets: a
  /// database knows its password from such a task.
  func finalTasks() -> [(task: NodeTask, service: Name, node: DeploymentNode)] {
    let waiting: Set<String> = Set(behind.flatMap(\.tasks).map(\.name))
    return dueFinalTasks().filter { !waiting.contains($0.task.name) }
  }

  /// The final tasks that would be due, each with the nodes that it waits for. An offline plan cannot tell.
  var postponedTasks: [(task: NodeTask, nodes: [Name])] {
    let behind: [DeploymentNode] = behind
    guard survey != nil, !behind.isEmpty else { return [] }
    return dueFinalTasks().map { due in
      (due.task, behind.filter { $0.tasks.contains { $0.name == due.task.name } }.map(\.name))
    }.filter { !$0.nodes.isEmpty }
  }

  /// Nodes that will still lack the release that was built. A final task may need it on every node of its service.
  private var behind: [DeploymentNode] {
    let installing: Set<Name> = choices.goal == .release ? choices.nodes : []
    return nodes.filter {
      !installing.contains($0.name) && $0.release?.isActive(in: survey?[$0.name]?.status) != true
    }
  }

  private func dueFinalTasks() -> [(task: NodeTask, service: Name, node: DeploymentNode)] {
    guard choices.goal == .release || choices.goal == .secrets else { return [] }
    let owed = Set(earlier?.isComplete == false ? earlier?.nodes.map(\.name) ?? [] : [])
    var seen: Set<String> = []
    return nodes.flatMap { node in
      let step: DeploymentStep? = steps[node.name]
      let isOwing: Bool =
        step?.action == .install || choices.goal == .release && owed.contains(node.name.description)
        || survey?[node.name]?.history.owesTasks == true
      let renewed: Set<Name> = node.services(withUnits: node.restarts(forSecrets: step?.secrets ?? []))
      return node.services.filter { isOwing || renewed.contains($0.name) }.flatMap { service in
        service.tasks.filter { $0.declared.trigger == .afterRollout && seen.insert($0.name).inserted }.map {
          ($0, service.name, node)
        }
      }
    }
  }

  /// Whether it begins or finishes a rollout. New secrets and reboots do not hide which release can be taken back.
  var isRollout: Bool {
    steps.values.contains { $0.action == .install }
      || choices.goal == .release && hasFinalTasks
        && (earlier?.isComplete == false || !steps.values.contains { $0.action == .secrets })
  }

  /// Tasks that a node runs before it gets another release, or before a step that they name. A service that is down has
  /// nothing to save, and a node without a release lacks the programs.
  func tasks(before step: DeploymentStep) -> [NodeTask] {
    guard step.answer?.isUnmanaged != true else { return [] }
    let isUpdate: Bool = step.action == .install && step.former?.digest != step.target
    return step.node.services.filter { service in
      guard let survey else { return true }
      if let group = step.node.groups.first(where: { $0.service.value == service.name }) {
        return [.ready, .doubtful].contains(survey.service(of: group, on: step.node))
      }
      guard !step.isFirst, let status = step.answer?.status else { return false }
      return !status.down.contains(where: service.units.contains)
        && (status.services.isEmpty || status.services.contains { service.units.contains($0.unit) })
    }.flatMap(\.tasks).filter {
      $0.declared.trigger == .beforeUpdate
        && (isUpdate || !$0.declared.otherSteps.isDisjoint(with: step.kinds))
    }
  }

  /// Whether every node of the fleet has the release that was built, once the plan is carried out.
  func completes(_ fleet: Fleet) -> Bool {
    choices.goal == .release && survey != nil && choices.nodes.count == fleet.roster.count
  }

  /// The node that changes first and alone, if all others of the fleet are still to follow.
  func opener(in fleet: Fleet) -> Name? {
    guard steps.values.count(where: \.bringsOtherRelease) == fleet.roster.count,
      let first = rollout.waves.first?.nodes, first.count == 1
    else { return nil }
    return first.first
  }

  /// Whether there is nothing to do.
  public var isEmpty: Bool { !hasRollout && chores.before.isEmpty && chores.after.isEmpty }

  var hasRollout: Bool { !steps.isEmpty || hasFinalTasks }

  /// For people: what comes before the steps, and after them.
  var chores: (before: [String], after: [String]) {
    let deletions: [String] = removedSecrets.filter { !$0.value.dueNames.isEmpty }.sorted { $0.key < $1.key }
      .grouped(by: \.value.dueNames).map { same in
        "then: \(same.map(\.key).abridged): deletes \(same[0].value.dueNames.joined(separator: ", ")), which no kept release needs"
      }
    return (keys.linesBefore, keys.linesAfter + deletions)
  }
}
