internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Only a system itself can say what its activation does, so a plan builds it and puts it into the node's Nix store.
extension FleetDeployment {
  private enum Answer {
    case preview(SystemPreview)
    case unbuilt(FlakeFailure)
    case findings(Report)
  }

  /// Adds to each step that leads to another NixOS system what its node says of that.
  func previewSystems(of steps: inout [Name: DeploymentStep], _ choices: DeploymentChoices, talk: RolloutTalk)
    async -> Report
  {
    let changing = steps.filter(\.value.changesSystem)
    let answers = await FleetSurvey.each(
      nodes.filter { changing[$0.name] != nil }, width: FleetFlake.width(jobs: choices.jobs)
    ) { node -> Answer? in
      guard let step = changing[node.name] else { return nil }
      return await talk.waiting(node.name, for: "a dry run") { () -> Answer in
        do throws(ConnectionFailure) { return try await preview(step, talk) } catch {
          return .findings(node.finding(error, next))
        }
      }
    }
    var unbuilt: [Name: FlakeFailure] = [:]
    var findings: [Name: Report] = [:]
    for (name, answer) in answers.compactMapValues(\.self) {
      switch answer {
      case .preview(let preview): steps[name]?.add(preview)
      case .unbuilt(let failure): unbuilt[name] = failure
      case .findings(let report): findings[name] = report
      }
    }
    var report = FlakeFailure.report(unbuilt, next)
    report.merge(Report(findings))
    return report
  }

  private func preview(_ step: DeploymentStep, _ talk: RolloutTalk) async throws(ConnectionFailure) -> Answer
  {
    let node = step.node
    let units = step.action == .install ? node.profile.existingUnits : []
    if let preview = try await shell.preview(system: step.target, units: units, on: node.host) {
      return .preview(preview)
    }
    talk.update(node.name, reason: "Nix to build its system", isNews: false)
    do throws(FlakeFailure) {
      try await flake.build(node.name) {
        talk.update(node.name, reason: "Nix to build its system: \($0)", isNews: false)
      }
    } catch { return .unbuilt(error) }
    talk.update(node.name, reason: "Nix to copy its system", isNews: false)
    let copied = try await shell.copy(system: step.target, to: node.host)
    if copied.isDone, let preview = try await shell.preview(system: step.target, units: units, on: node.host)
    {
      return .preview(preview)
    }
    let cause = copied.isDone ? "it has no switch-to-configuration (`system.switch.enable`)" : copied.message
    return .findings(
      node.finding(
        RolloutRules.refused, "cannot take the release: \(cause)",
        help: "fix the cause, then run `\(next.again)`"))
  }
}
