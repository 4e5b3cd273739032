internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Checks each node of a plan by itself: whether it can be reached, and whether it can take its step.
struct NodeStateCheck {
  let plan: DeploymentPlan
  let suggestions: CommandSuggestions
  /// The name under which this operator holds leases.
  let runName: String

  var report: Report {
    var report = Report()
    for node in plan.nodes {
      report.merge(accessFindings(of: node))
      let answer = plan.options.nodes.contains(node.name) ? plan.snapshot?[node.name] : nil
      if let answer { report.merge(hostFindings(of: node, answer: answer)) }
      if let step = plan.steps[node.name] {
        report.merge(findings(of: step))
      } else if let brokenUnit = answer?.status?.broken.first {
        report.merge(
          node.finding(
            RolloutRules.unhealthy, message: "needs no change, but \(brokenUnit) is not ready",
            help: "run `\(suggestions.command(.status))`", severity: .warning))
      }
    }
    return report
  }

  /// Reports an unfinished `remove` or `eject`, problems with the node's distribution, and ports that ufw closes.
  private func hostFindings(of node: FleetNode, answer: NodeAnswer) -> Report {
    var report = node.departureFindings(for: answer, suggestions: suggestions)
    report.merge(node.distributionFindings(for: answer, suggestions: suggestions))
    if plan.options.goal == .release { report.merge(UfwCheck(node: node, answer: answer).report) }
    return report
  }

  /// Runs all checks of a node that changes.
  private func findings(of step: DeploymentStep) -> Report {
    var report = Report()
    if step.action == .install, let answer = step.answer {
      report.merge(
        MissingDisks(step.node, answer: answer, suggestions: suggestions).report(isForRollout: true))
    }
    report.merge(buildFindings(of: step))
    report.merge(editFindings(of: step))
    report.merge(installerFindings(of: step))
    report.merge(membershipFindings(of: step))
    report.merge(takeoverFindings(of: step))
    return report
  }

  /// Reports addresses that are still the placeholders of an example.
  static func placeholderFindings(of nodes: [FleetNode]) -> Report {
    var report = Report()
    for node in nodes {
      for address in node.placeholderAddresses {
        report.add(
          Diagnostic(
            RolloutRules.documentationAddress, "address \(address.value) is reserved for documentation",
            at: address.span, help: "set the address that \(node.name) has",
            node: node.name.description))
      }
    }
    return report
  }

  /// Reports a node that cannot be reached, is held by another rollout, or is the wrong machine.
  private func accessFindings(of node: FleetNode) -> Report {
    switch plan.snapshot?.answers[node.name] {
    case nil: return Report()
    case .failure(let failure):
      // A voter that is left out only counts as down.
      let isUnpinned = failure == .noHostKey && plan.options.excludedNodes.contains(node.name)
      let countsAsDown = failure.isSilence || failure.fault != nil || isUnpinned
      if countsAsDown, !plan.options.nodes.contains(node.name) { return Report() }
      return node.finding(for: failure, suggestions: suggestions)
    case .success(let answer):
      return node.leaseFindings(for: answer, run: runName, suggestions: suggestions)
        ?? node.identityFindings(for: answer)
    }
  }

  /// Reports a release that is missing or unsigned on the operator's machine.
  private func buildFindings(of step: DeploymentStep) -> Report {
    let node = step.node
    guard step.sendsSecrets else { return Report() }
    guard node.hasRelease else {
      return node.finding(
        RolloutRules.unsupported, message: "has no release to deploy",
        help: "add \(node.system.output.rawValue) to its outputs")
    }
    let buildReport = node.driver.checkBuiltRelease(of: node, suggestions: suggestions)
    guard !buildReport.hasErrors || step.action == .secrets else { return buildReport }
    guard node.release?.isSigned == false, node.secrets.missingFiles(given: step.answer).isEmpty else {
      return Report()
    }
    return node.finding(
      RolloutRules.secrets, message: "has an unsigned bundle",
      help: "run `\(suggestions.command(.secrets))`, then `\(suggestions.retry)`")
  }

  /// Reports the files of the active release that were changed on the node.
  private func editFindings(of step: DeploymentStep) -> Report {
    guard step.action == .install, let status = step.answer?.status, !status.isInterrupted else {
      return Report()
    }
    let paths = status.differences + (step.systemPreview?.editedFiles ?? [])
    guard !paths.isEmpty else { return Report() }
    let isWaived = plan.options.skippedRules.contains(NodeRule.edit.rawValue)
    return step.node.finding(
      RolloutRules.edited, message: "has files that were changed by hand: \(paths.abridged())",
      help: isWaived
        ? nil
        : "copy what you need into the profile, then run `\(suggestions.retry) --skip \(NodeRule.edit.rawValue)` to replace them",
      severity: isWaived ? .warning : nil)
  }

  /// Returns the refusals that the installer makes for a bundle, and that nothing on a NixOS node makes for a system.
  private func systemRefusals(of step: DeploymentStep) -> [NodeRefusal] {
    guard step.node.system.isWholeSystem, step.changesRelease, let trust = step.answer?.trust else {
      return []
    }
    var refusals: [NodeRefusal] = []
    let count = step.node.signers.intersection(trust.trusted).count
    if step.node.system.needsInstaller, trust.threshold > 1, count < trust.threshold {
      refusals.append(
        NodeRefusal(
          .signature, "it has \(count) of the \(trust.threshold) trusted signatures that the node requires"))
    }
    guard !plan.options.skippedRules.contains(NodeRule.foreignFile.rawValue) else { return refusals }
    return refusals
      + (step.systemPreview?.foreignFiles ?? []).map { path in
        NodeRefusal(
          .foreignFile, "a file that does not come from a release is in the way", subject: path,
          help: "copy what you need into the profile, and remove the file")
      }
  }

  /// Reports a node's reasons against the new release.
  private func installerFindings(of step: DeploymentStep) -> Report {
    var report = Report()
    let node = step.node
    if let error = step.answer?.fault {
      report.merge(
        node.finding(
          HostRules.unreadable,
          message: "gets its release again, and cannot roll back: \(terminalSafe(error.reason))",
          help: nil, severity: .warning))
    }
    // The plan counts the voters itself, and knows which of them it repairs first. A bare machine gets its name later.
    var ignoredRules: [NodeRule?] = [.quorum, .edit] + (step.currentRelease == nil ? [.node] : [])
    // The key handover runs first, and confirms any release that it has left unconfirmed.
    if plan.keyHandover.nodesAwaitingTrust.contains(node.name) { ignoredRules.append(.unconfirmed) }
    for error in step.bundlePreview?.refusals ?? systemRefusals(of: step)
    where !ignoredRules.contains(error.rule) {
      report.merge(
        node.finding(
          RolloutRules.refused, message: "refuses the release: \(error.text)",
          help: error.help(using: suggestions)))
    }
    return report
  }

  /// Reports services that already run on a node without a release.
  private func takeoverFindings(of step: DeploymentStep) -> Report {
    guard let units = step.answer?.unmanagedUnits, !units.isEmpty, step.answer?.fault == nil else {
      return Report()
    }
    let group = step.node.groups.map(\.name.value).first { !plan.options.simultaneousGroups.contains($0) }
    return step.node.finding(
      HistoryRules.unmanaged, message: "runs \(units.abridged()) without a release, and counts as serving",
      help: group.map { "add --together \($0) if the voters are not one cluster yet" })
  }

  /// Reports a new voter that would start a second cluster, or would ask itself to join the running one.
  private func membershipFindings(of step: DeploymentStep) -> Report {
    let node = step.node
    let isForming =
      plan.previousRollout?.isComplete == false
      && plan.previousRollout?.nodes.allSatisfy { $0.previousDigest == nil } == true
    let isFoundingMember =
      (isForming && plan.previousRollout?[node.name] != nil || plan.snapshot?.isFounder(node) == true)
      && step.answer?.isRemoved == false
    guard step.isFirstRelease, step.action == .install else { return Report() }
    for group in node.groups where node.service(of: group)?.joinUnit != nil {
      let isRunning = group.voters.contains {
        $0.value != node.name && plan.snapshot?[$0.value]?.isSetUp == true
      }
      if isRunning, !node.joinsCluster, !isFoundingMember {
        return node.finding(
          RolloutRules.secondCluster,
          message: "would bootstrap \(group.name.value), which is already running",
          help:
            "set `formed: true` in fleet.yaml and \(suggestions.newReleaseAdvice); if \(node.name) was a member, run "
            + "`\(suggestions.removeCommand(for: node.name.description))` first")
      }
      if node.joinsCluster, group.leader.value == node.name {
        return node.finding(
          RolloutRules.secondCluster, message: "would ask itself to join \(group.name.value)",
          help: isRunning
            ? "set `leader` of the group to a voter that is running"
            : "set `formed: false` in fleet.yaml to start a new cluster")
      }
    }
    return Report()
  }
}
