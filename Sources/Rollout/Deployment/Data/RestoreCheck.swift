internal import BundleEmission
internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Checks that `--restore` is safe and has an effect, and warns if the operator may have forgotten it.
struct RestoreCheck {
  let plan: DeploymentPlan
  let suggestions: CommandSuggestions

  var report: Report {
    var report = nixosFindings
    report.merge(plan.options.dataChoice == .restore ? restoreFindings : unrestoredFileWarnings)
    return report
  }

  /// The errors of NixOS nodes that lack their data, in the words of the installer on other systems.
  private var nixosFindings: Report {
    var report = Report()
    for step in plan.orderedSteps {
      for error in step.nixosData?.refusals ?? [] {
        report.merge(
          step.node.finding(
            RolloutRules.refused, message: "refuses the release: \(error.text)",
            help: error.help(using: suggestions)))
      }
    }
    return report
  }

  /// The warnings about new nodes that start with existing files instead of a backup.
  ///
  /// The files may be real data, or only the empty database of a package that was installed by hand.
  private var unrestoredFileWarnings: Report {
    var report = Report()
    for step in plan.orderedSteps where step.answer?.status?.release == nil {
      let restorablePaths = step.node.profile.restoreScopes.flatMap(\.directories)
      for path in plan.dataChanges.gainedDirectoriesWithData(on: step.node.name).map(\.path)
      where restorablePaths.contains(path) && !step.copiedDataDirectories.contains(path) {
        report.merge(
          step.node.finding(
            DataRules.notRestored,
            message: "goes live with the files that it has in \(path), and not with a backup",
            help: "if this server replaces another one, run `\(suggestions.retry(with: .restore))` instead",
            severity: .warning))
      }
    }
    return report
  }

  /// The findings about a requested restore that is impossible, could overwrite data, or has no effect.
  private var restoreFindings: Report {
    let restorableNodes = plan.nodes.filter { node in
      plan.options.nodes.contains(node.name) && !node.profile.restoreScopes.isEmpty
    }
    guard !restorableNodes.isEmpty else {
      let command = suggestions.retry(with: .startEmpty)
      return Report(
        Diagnostic(
          DataRules.notRestored,
          "no service of \(plan.options.nodes.sorted().abridged) has a task with `when: restore`", at: nil,
          help: "add the service that has made the backups; or, to start without the data, run `\(command)`"))
    }
    var report = Report()
    for planned in plan.tasks {
      guard let restore = planned.restore else { continue }
      report.merge(restore.overwriteFindings(for: planned.task, on: planned.node, suggestions: suggestions))
    }
    for path in plan.options.directoriesToSetAside
    where !restorableNodes.contains(where: { plan.restoredData(on: $0.name).contains(path) }) {
      report.add(
        Diagnostic(
          DataRules.notRestored,
          "no node restores \(terminalSafe(path)), so nothing is set aside there", at: nil,
          help: "give --set-aside only a directory that ND066 names", severity: .warning))
    }
    for node in restorableNodes { report.merge(skippedRestoreFindings(for: node)) }
    for step in plan.orderedSteps { report.merge(emptyStartFindings(for: step)) }
    return report
  }

  /// Reports data that starts empty on a node without a restore task. A cluster's member gets its data from its peers.
  private func emptyStartFindings(for step: DeploymentStep) -> Report {
    let profile = step.node.profile
    guard step.action == .install, profile.restoreScopes.isEmpty else { return Report() }
    let emptyPaths = plan.emptyData(of: step)
    let emptyData = profile.services.filter { $0.hasData && !profile.replicates($0) }.flatMap { service in
      let isNewDatabase =
        step.isFirstRelease && service.dataDirectories.isEmpty && !service.isKnownToBeStateless
      return isNewDatabase ? [service.unit] : service.dataDirectories.filter(emptyPaths.contains)
    }
    guard !emptyData.isEmpty else { return Report() }
    let name = step.node.name.description
    return step.node.finding(
      DataRules.notRestored, message: "has no restore task, so \(emptyData.abridged()) would start empty",
      help: "add the service that has made its backups; or restore the others with "
        + "`\(suggestions.retry) --without \(name)`, and then run `\(suggestions.startEmptyCommand(for: name))`"
    )
  }

  /// Warns if a node restores nothing because it has its data, unless its installer has already reported that.
  private func skippedRestoreFindings(for node: FleetNode) -> Report {
    let step = plan.steps[node.name]
    let installerErrors = step?.bundlePreview?.refusals ?? step?.nixosData?.refusals ?? []
    guard plan.restoredData(on: node.name).isEmpty, plan.snapshot?[node.name] != nil,
      !installerErrors.contains(where: { $0.rule == .occupiedData })
    else { return Report() }
    let members = node.profile.services.filter(node.profile.getsDataFromPeers).map(\.name.value)
    if !members.isEmpty, node.profile.restoreScopes.allSatisfy(\.data.isEmpty) {
      return node.finding(
        DataRules.notRestored,
        message: "gets the data of \(members.abridged) from its peers, so nothing is restored there",
        help: "leave out --restore", severity: .warning)
    }
    return node.finding(
      DataRules.notRestored, message: "has its data already, so nothing is restored there",
      help: "only if you want to give that data up, follow \"Return to a backup\" in docs/apps/backups.md",
      severity: .warning)
  }
}
