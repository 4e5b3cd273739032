internal import Encodings
internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import NodeUnits

/// Finds the `DataChanges` of a plan. Nobody is asked again while the directories stay the same.
extension FleetDeployment {
  func dataChanges(of plan: DeploymentPlan, _ survey: FleetSurvey) async -> DataChanges {
    let changing: [DeploymentNode] = plan.orderedSteps.filter {
      $0.answer != nil && ($0.action == .install || $0.rollback != nil)
    }.map(\.node)
    var changes: DataChanges = DataChanges(survey: survey)
    await add(changing, to: &changes, plan, namesakes: [])
    guard plan.choices.goal == .release, !changes.gained.isEmpty else { return changes }
    // Their data may be on any node, and an earlier rollout may have stopped its service there.
    let unasked: [DeploymentNode] = nodes.filter { survey.answers[$0.name] == nil && $0.placeholders.isEmpty }
    var all: DataChanges = DataChanges(survey: survey)
    all.survey.answers.merge(await FleetSurvey(unasked, shell).answers) { $1 }
    await add(nodes, to: &all, plan, namesakes: Set(changes.gained.map(\.path)))
    return all
  }

  private func add(
    _ nodes: [DeploymentNode], to changes: inout DataChanges, _ plan: DeploymentPlan, namesakes: Set<String>
  ) async {
    let answers: [Name: FleetSurvey.Answer] = changes.survey.answers
    let found: [Name: DataChanges] = await FleetSurvey.each(nodes) { node in
      do throws(ConnectionFailure) {
        guard let answer = try answers[node.name]?.get() else { return DataChanges() }
        return try await look(at: node, answer, plan.steps[node.name], namesakes: namesakes)
      } catch {
        // No release has ever reached a node without a pinned key.
        if case .noHostKey = error { return DataChanges() }
        return DataChanges(unknown: [node.name: error.message])
      }
    }
    for one in nodes.compactMap({ found[$0.name] }) {
      changes.gained += one.gained
      changes.left += one.left
      changes.unknown.merge(one.unknown) { $1 }
    }
  }

  private func look(
    at node: DeploymentNode, _ answer: NodeAnswer, _ step: DeploymentStep?, namesakes: Set<String>
  )
    async throws(ConnectionFailure) -> DataChanges
  {
    var said: [String]? = answer.status == nil ? [] : answer.status?.directories
    if said == nil, let installer = try? Supplies.installer(for: node) {
      said = try await shell.directories(asking: installer, on: node.host)
    }
    guard let said else { return DataChanges(unknown: [node.name: "does not name its data directories"]) }
    let active: Set<String> = Set(said.filter(DataPath.isForData))
    let (gained, lost) = node.directories(after: active, in: step, namesakes: namesakes)
    let (contents, outcome) = try await shell.contents(of: gained + lost, on: node.host)
    guard let contents else {
      return DataChanges(unknown: [node.name: "cannot read its data: \(outcome.message)"])
    }
    let all: [DataChanges.Directory] = zip(gained + lost, contents).map {
      DataChanges.Directory(node: node.name, path: $0, content: $1, isInUse: active.contains($0))
    }
    return DataChanges(
      gained: Array(all.prefix(gained.count)), left: all.suffix(lost.count).filter { !$0.content.isEmpty })
  }
}

extension DeploymentNode {
  /// - Parameter namesakes: Paths that count as lost if the profile lacks them, even if the active release does too.
  fileprivate func directories(after active: Set<String>, in step: DeploymentStep?, namesakes: Set<String>)
    -> (gained: [String], lost: [String])
  {
    if let step, let target = step.rollback {
      guard let kept = target.details?.directories ?? step.system?.directories else { return ([], []) }
      return (
        Set(kept.filter(DataPath.isForData)).subtracting(active).sorted(), active.subtracting(kept).sorted()
      )
    }
    let declared: Set<String> = Set(profile.services.flatMap(\.dataDirectories))
    guard declared != active || !namesakes.isSubset(of: declared) else { return ([], []) }
    let written: Set<String> = NodeUnits.writtenDirectories(of: profile)
    // Modules of NixOS have directories too, which only the next system knows.
    let staying: [String] =
      system.isWholeSystem ? step?.system?.directories ?? active.subtracting(namesakes).sorted() : []
    return (
      step?.action == .install ? declared.intersection(written).subtracting(active).sorted() : [],
      active.union(namesakes).subtracting(written).subtracting(staying).filter { !profile.writes(around: $0) }
        .sorted()
    )
  }
}
