internal import FleetAccess
internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretStore

/// What speaks against the secrets of a plan.
struct SecretCheck {
  let plan: DeploymentPlan
  let fleet: Fleet
  let suggestions: CommandSuggestions

  var report: Report {
    var report = Report()
    let deliveries = plan.secretDeliveries
    for node in plan.nodes where plan.options.nodes.contains(node.name) { report.merge(missing(for: node)) }
    for delivery in deliveries where delivery.step.needsSwitch {
      if let answer = delivery.step.answer {
        report.merge(delivery.step.node.secretHistoryFindings(for: answer))
      }
      report.merge(unreadVariables(delivery))
    }
    let stale = deliveries.fileGroups { delivery in
      delivery.files.filter { delivery.isStale($0) && !delivery.isRestored($0) }
    }
    for (file, nodes) in stale { report.merge(staleValue(of: file, on: nodes)) }
    report.merge(
      ReplacementCheck(plan: plan, suggestions: suggestions).report(
        on: deliveries, ignoring: stale.map(\.file.name)))
    for node in plan.nodes where plan.options.goal == .secrets && plan.options.nodes.contains(node.name) {
      report.merge(unreadNames(on: node))
    }
    report.merge(TrustCheck(plan: plan, suggestions: suggestions).report)
    return report
  }

  private func recovery(of name: Name) -> String {
    suggestions.recoverCommand(forSecret: name.description)
  }

  private func missing(for node: FleetNode) -> Report {
    let answer = plan.snapshot?[node.name]
    let isNeeded = plan.steps[node.name]?.sendsSecrets == true
    guard node.hasRelease, isNeeded || plan.options.sendsSecrets else { return Report() }
    let missing = node.secrets.missingFiles(given: answer)
    guard !missing.isEmpty else { return Report() }
    let history = answer.flatMap(node.secretHistory)
    let helps = Dictionary(grouping: missing) { file -> String in
      let supply = file.supplyCommand(for: node.name, in: fleet, suggestions: suggestions)
      let again = "then `\(suggestions.retry)`"
      guard let (name, kind) = file.declaration else {
        return file.source == nil && !node.profile.outputs.contains(.extraFiles)
          ? "add extra-files to its outputs"
          : "run `\(supply)`, \(again)"
      }
      if let new = node.secrets.store?.directory.newName(of: name) {
        return
          "the secret store calls it \(new) now: pull; or, for an old commit, run `\(suggestions.renameCommand(forSecret: new.description, to: name.description))`, \(again)"
      }
      guard file.historyKey.flatMap({ history?.entries[$0] }) != nil else {
        return "run `\(supply)`, \(again)"
      }
      return "update the secret store, or run `\(recovery(of: name))` to copy the value from the nodes"
        + (kind.isGiven ? "; for another value, run `\(supply)`" : "")
    }
    return helps.sorted { $0.key < $1.key }.reduce(into: Report()) { report, group in
      let what =
        isNeeded
        ? "needs secrets that do not exist"
        : "has secrets that are not in this secret store, and not compared"
      report.merge(
        node.finding(
          RolloutRules.secrets, message: "\(what): \(group.value.names.abridged())", help: group.key,
          severity: isNeeded ? nil : .warning))
    }
  }

  private func staleValue(of file: DeliveredFile, on nodes: [FleetNode]) -> Report {
    guard let store = nodes.first?.secrets.store?.directory, let stored = file.stored else { return Report() }
    var help = "update the secret store from git or from whoever deployed last"
    var severity: Severity?
    switch file.role {
    case .declared(let name, _):
      help +=
        ", or run `\(recovery(of: name))` to copy the nodes' value; to return to the old one on purpose, run "
        + "`\(suggestions.restoreCommand(forSecret: name.description))`"
    case .certificate(let request):
      let files = stored.isPrivate ? [stored, .certificate(request, of: nodes[0].name)] : [stored]
      help +=
        "; or delete \(files.map(store.path(of:)).joined(separator: " and ")), and run `\(suggestions.command(.secrets))` "
        + "to issue a new certificate"
    case .authority(let name) where store.isRotating(name):
      (help, severity) = (help + ", unless you are returning to a step of the rotation", .warning)
    case .authority(let name):
      help +=
        "; if that is lost, run `\(suggestions.command(.secrets, "--rotate", name.description, "--step", "trust"))`"
    case .hostKey, .derived: break
    }
    if plan.options.allowsDowngrade, store.isSealed {
      help = suggestions.currentStoreAdvice(path: store.path)
    }
    let names = nodes.map(\.name)
    return Report(
      Diagnostic(
        SecretRules.stale,
        "\(store.path) has a value of \(file.name) that was already replaced on \(names.abridged)",
        at: nil, help: help, severity: severity, node: names[0].description))
  }

  /// The active release reads a renamed secret under its old name.
  private func unreadNames(on node: FleetNode) -> Report {
    guard let answer = plan.snapshot?[node.name], let history = node.secretHistory(from: answer) else {
      return Report()
    }
    let renamed: Set<SecretHistory.Key> = Set(history.activeKeys.compactMap(node.renamedKey))
    let names: [String] = node.secrets.files.filter { file in
      guard let key = file.historyKey, let digest = file.digest, renamed.contains(key) else { return false }
      return answer.secrets[file.path] == nil && history.entries[key]?.value != history.mark(digest: digest)
    }.names
    guard !names.isEmpty else { return Report() }
    return node.finding(
      SecretRules.needsRelease, message: "runs a release that reads \(names.abridged()) under a former name",
      help: "run `\(suggestions.command(.deploy))` to deploy the release too")
  }

  /// A service's variables are in a file whose name changes with their declaration.
  private func unreadVariables(_ delivery: SecretDelivery) -> Report {
    let node = delivery.step.node
    let sent = Set(delivery.files.map(\.path))
    let unsent = Set(
      node.secrets.files.filter { $0.role == .derived && $0.bytes != nil && !sent.contains($0.path) }
        .flatMap { $0.source?.files ?? [] })
    let names = delivery.files.filter {
      $0.stored.map(unsent.contains) == true && delivery.replacesValue(of: $0)
    }
    .names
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
  /// Whether `secrets --rotate` can take a CA to any of its steps.
  fileprivate func isRotating(_ authority: Name) -> Bool {
    (try? read(SecretFile.authority(authority, generation: .new).certificate)) != nil
  }
}
