internal import BringUp
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import RolloutPlanning

/// The second stage of planning: computes the plan from the facts. It does no I/O.
struct Planner {
  private let facts: PlanFacts

  private var fleet: ConnectedFleet { facts.fleet }
  private var options: DeploymentOptions { facts.options }
  private var steps: [Name: DeploymentStep] { facts.steps }
  private var isRollback: Bool { options.goal == .rollback }

  init(_ facts: PlanFacts) {
    self.facts = facts
  }

  /// Returns the step of each selected node that needs a change. The steps have no previews yet.
  func makeSteps() -> [Name: DeploymentStep] {
    let awaitedNodes = awaitedNodes()
    return facts.selectedNodes.reduce(into: [:]) { steps, node in
      steps[node.name] = DeploymentStep(
        node, answer: facts.snapshot?[node.name], rollbackTarget: facts.rollbackTargets[node.name],
        options: options, isAwaited: awaitedNodes.contains(node.name))
    }
  }

  /// Orders the steps into waves and places the tasks. The plan is not checked yet.
  func makePlan() -> DeploymentPlan {
    let services = fleet.nodes.reduce(into: [Name: [Name]]()) { $0[$1.name] = $1.services.map(\.name) }
    let dependencies = fleet.nodes.reduce(into: [Name: [Name]]()) { $0[$1.name] = $1.remoteDependencies }
    let tiers = Tiers.of(services: services, needs: dependencies, groups: fleet.groups)
    let moves = moves()
    let ordering = ordering(tiers: tiers ?? [:], moves: moves)
    let singleNodeServices = Dictionary(grouping: services.values.joined(), by: \.self).filter {
      $0.value.count == 1
    }.keys
    var plan = DeploymentPlan(
      options: options, nodes: facts.nodes, snapshot: facts.snapshot, steps: steps,
      previousRollout: facts.previousRollout.record, checkout: facts.checkout, ordering: ordering,
      schedule: schedule(services: services, ordering: ordering), moves: moves,
      singleNodeServices: Set(singleNodeServices), hasDependencyCycle: tiers == nil,
      keyHandover: facts.keyHandover,
      removedSecrets: facts.removedSecrets, dataChanges: facts.data ?? DataChanges())
    plan.tasks = TaskScheduler(plan: plan).scheduledTasks()
    return plan
  }

  /// Returns the services that the steps move between nodes, and the addresses that they introduce.
  func moves() -> FleetMoves {
    guard let snapshot = facts.extendedSnapshot, options.goal == .release || isRollback else {
      return FleetMoves()
    }
    return FleetMoves(fleet.nodes, snapshot: snapshot, steps: steps, isRollback: isRollback)
  }

  /// Returns the constraints on the order of the nodes.
  private func ordering(tiers: [Name: Int], moves: FleetMoves) -> RolloutPlan.Choices {
    let removed = facts.removals.groups(stillCountedIn: facts.snapshot)
    var ordering = options.orderingOptions(
      groupSizes: facts.snapshot?.groupSizes(of: fleet.groups, removed: removed) ?? [:])
    // In a rollback, an app changes before its database.
    ordering.tiers = tiers.mapValues { isRollback ? -$0 : $0 }
    ordering.precedences = moves.precedences
    return ordering
  }

  /// Returns the waves in which the nodes change. A fleet without any release follows its start order.
  private func schedule(services: [Name: [Name]], ordering: RolloutPlan.Choices) -> RolloutPlan {
    let states = facts.nodes.map { node in
      facts.snapshot?.state(of: node, step: steps[node.name], interrupted: options.interruptibleGroups)
        ?? RolloutNode(node.name, .ready, isStale: steps[node.name] != nil)
    }
    let isNewFleet = states.allSatisfy { $0.state == .bare || $0.state == .silent }
    let startOrder = isNewFleet ? BringUpPlan(fleet.model, nodes: fleet.startingNodes).steps.map(\.nodes) : []
    return RolloutPlan(
      states, groups: fleet.groups, services: services, starts: startOrder, choices: ordering)
  }

  /// Returns the nodes with a service that is not ready yet, while its previous node still serves. A first
  /// release stays when it fails, so the next rollout has to wait for it again.
  private func awaitedNodes() -> Set<Name> {
    guard let snapshot = facts.snapshot else { return [] }
    let unfinishedMoves = ServicePlacement.all(on: fleet.nodes, snapshot: snapshot, steps: [:]).filter {
      service in
      !service.isCluster && !service.servingNodes.isSubset(of: service.plannedNodes)
    }
    return Set(unfinishedMoves.flatMap { $0.plannedNodes.subtracting($0.servingNodes) })
  }
}
