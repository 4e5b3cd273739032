internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// Checks the secrets that a plan delivers: they must exist, be current, and be safe to replace.
struct SecretCheck {
  let plan: DeploymentPlan
  let fleet: Fleet
  let suggestions: CommandSuggestions

  /// The findings of all checks of secrets, including `ReplacementCheck` and `TrustCheck`.
  var report: Report {
    var report = Report()
    let deliveries = plan.secretDeliveries
    let selectedNodes = plan.nodes.filter { plan.options.nodes.contains($0.name) }
    for node in selectedNodes { report.merge(missingSecretFindings(for: node)) }
    for delivery in deliveries where delivery.step.needsSwitch {
      if let answer = delivery.step.answer {
        report.merge(delivery.step.node.secretHistoryFindings(for: answer))
      }
      report.merge(undeliveredVariableFindings(for: delivery))
    }
    let staleGroups = deliveries.fileGroups { delivery in
      delivery.files.filter { delivery.isStale($0) && !delivery.isRestored($0) }
    }
    for group in staleGroups { report.merge(staleValueFindings(for: group.file, on: group.nodes)) }
    let replacementCheck = ReplacementCheck(plan: plan, suggestions: suggestions)
    report.merge(replacementCheck.report(on: deliveries, ignoring: staleGroups.map(\.file.name)))
    if plan.options.goal == .secrets {
      for node in selectedNodes { report.merge(renamedSecretFindings(for: node)) }
    }
    report.merge(TrustCheck(plan: plan, suggestions: suggestions).report)
    return report
  }

  /// Reports the node's secrets that the store lacks. They are only warnings if the plan sends it no secrets.
  private func missingSecretFindings(for node: FleetNode) -> Report {
    let answer = plan.snapshot?[node.name]
    let needsSecrets = plan.steps[node.name]?.sendsSecrets == true
    guard node.hasRelease, needsSecrets || plan.options.sendsSecrets else { return Report() }
    let missingFiles = node.secrets.missingFiles(given: answer)
    guard !missingFiles.isEmpty else { return Report() }

    let history = answer.flatMap(node.secretHistory)
    let filesByHelp = Dictionary(grouping: missingFiles) { file in
      missingSecretHelp(for: file, on: node, history: history)
    }
    let problem =
      needsSecrets
      ? "needs secrets that do not exist"
      : "has secrets that are not in this secret store, and not compared"
    var report = Report()
    for (help, files) in filesByHelp.sorted(by: { $0.key < $1.key }) {
      report.merge(
        node.finding(
          RolloutRules.secrets, message: "\(problem): \(files.names.abridged())", help: help,
          severity: needsSecrets ? nil : .warning))
    }
    return report
  }

  /// Returns the help text that says how to create or recover a missing secret file.
  private func missingSecretHelp(for file: DeliveredFile, on node: FleetNode, history: SecretHistory?)
    -> String
  {
    let supplyCommand = file.supplyCommand(for: node.name, in: fleet, suggestions: suggestions)
    let retryHelp = "then `\(suggestions.retry)`"
    let supplyHelp = "run `\(supplyCommand)`, \(retryHelp)"
    guard let (name, kind) = file.declaration else {
      let lacksOutput = file.source == nil && !node.profile.outputs.contains(.extraFiles)
      return lacksOutput ? "add extra-files to its outputs" : supplyHelp
    }
    if let newName = node.secrets.store?.directory.newName(of: name) {
      let renameCommand = suggestions.renameCommand(forSecret: newName.description, to: name.description)
      return
        "the secret store calls it \(newName) now: pull; or, for an old commit, run `\(renameCommand)`, \(retryHelp)"
    }
    guard let key = file.historyKey, history?.entries[key] != nil else { return supplyHelp }
    let recoverCommand = suggestions.recoverCommand(forSecret: name.description)
    return "update the secret store, or run `\(recoverCommand)` to copy the value from the nodes"
      + (kind.isGiven ? "; for another value, run `\(supplyCommand)`" : "")
  }

  /// Reports that the store has a value of `file` that an earlier rollout replaced on these nodes.
  private func staleValueFindings(for file: DeliveredFile, on nodes: [FleetNode]) -> Report {
    guard let firstNode = nodes.first, let store = firstNode.secrets.store?.directory,
      let stored = file.stored
    else { return Report() }
    var help = "update the secret store from git or from whoever deployed last"
    var severity: Severity?
    switch file.role {
    case .declared(let name, _):
      let recoverCommand = suggestions.recoverCommand(forSecret: name.description)
      help +=
        ", or run `\(recoverCommand)` to copy the nodes' value; to return to the old one on purpose, run "
        + "`\(suggestions.restoreCommand(forSecret: name.description))`"
    case .certificate(let request):
      let files = stored.isPrivate ? [stored, .certificate(request, of: firstNode.name)] : [stored]
      let paths = files.map(store.path(of:)).joined(separator: " and ")
      help += "; or delete \(paths), and run `\(suggestions.command(.secrets))` to issue a new certificate"
    case .authority(let name) where store.isRotating(authority: name):
      help += ", unless you are returning to a step of the rotation"
      severity = .warning
    case .authority(let name):
      let rotateCommand = suggestions.command(.secrets, "--rotate", name.description, "--step", "trust")
      help += "; if that is lost, run `\(rotateCommand)`"
    case .hostKey, .derived: break
    }
    if plan.options.allowsDowngrade, store.isSealed {
      help = suggestions.currentStoreAdvice(path: store.path)
    }
    return Report(
      Diagnostic(
        SecretRules.stale,
        "\(store.path) has a value of \(file.name) that was already replaced on \(nodes.map(\.name).abridged)",
        at: nil, help: help, severity: severity, node: firstNode.name.description))
  }

  /// Reports new values of renamed secrets, which the active release misses because it reads the old names.
  private func renamedSecretFindings(for node: FleetNode) -> Report {
    guard let answer = plan.snapshot?[node.name], let history = node.secretHistory(from: answer) else {
      return Report()
    }
    let renamedKeys = Set(history.activeKeys.compactMap(node.renamedKey))
    let names = node.secrets.files.filter { file in
      guard let key = file.historyKey, let digest = file.digest, renamedKeys.contains(key) else {
        return false
      }
      return answer.secrets[file.path] == nil && history.entries[key]?.value != history.mark(digest: digest)
    }.names
    guard !names.isEmpty else { return Report() }
    return node.finding(
      SecretRules.needsRelease, message: "runs a release that reads \(names.abridged()) under a former name",
      help: "run `\(suggestions.command(.deploy))` to deploy the release too")
  }

  /// Reports changed secrets that would not reach a service's environment variables without a new release.
  ///
  /// The variables are in a file whose name changes with their declaration.
  private func undeliveredVariableFindings(for delivery: SecretDelivery) -> Report {
    let node = delivery.step.node
    let sentPaths = Set(delivery.files.map(\.path))
    let unsentFiles = node.secrets.files.filter { file in
      file.role == .derived && file.bytes != nil && !sentPaths.contains(file.path)
    }
    let unsentSources = Set(unsentFiles.flatMap { $0.source?.files ?? [] })
    let names = delivery.files.filter { file in
      file.stored.map(unsentSources.contains) == true && delivery.replacesValue(of: file)
    }.names
    guard !names.isEmpty else { return Report() }
    return node.finding(
      SecretRules.needsRelease,
      message: "runs a release without the variables that the profile makes of \(names.abridged())",
      help:
        "run `\(suggestions.command(.deploy))` to deploy the release too, or put the profile's change aside first"
    )
  }
}

extension SecretFolder {
  /// Returns whether a rotation of the CA has begun, so that `secrets --rotate` can take it to any step.
  fileprivate func isRotating(authority: Name) -> Bool {
    (try? read(SecretFile.authority(authority, generation: .new).certificate)) != nil
  }
}
