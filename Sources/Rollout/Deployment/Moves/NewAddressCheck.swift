internal import Bundles
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Checks that a machine has the new address that its profile gives it.
///
/// Only new addresses are checked, because a machine behind NAT never has its address.
struct NewAddressCheck {
  private struct Problem {
    /// The part of the message between the node's name and the address.
    let phrase: String
    let help: String
    /// Whether the problem is certain enough to be more than a warning.
    let isCertain: Bool
  }

  let newAddress: NewAddress
  let plan: DeploymentPlan
  let fleet: Fleet
  let suggestions: CommandSuggestions

  private var address: IPAddress { newAddress.address }
  private var owner: FleetNode { newAddress.owner }
  private var ownerStep: DeploymentStep? { plan.steps[owner.name] }
  private var declaration: LinkAddress? { owner.profile.allAddresses.first { $0.address.value == address } }
  private var skipAdvice: String { "run `\(suggestions.retry) --skip \(NodeRule.address.rawValue)`" }

  var report: Report {
    guard !plan.options.skippedRules.contains(NodeRule.address.rawValue), let problem = findProblem()
    else { return Report() }
    let peers = newAddress.peerSteps.map(\.node.name)
    let peerClause = peers.isEmpty ? "" : ", which \(peers.abridged) would get"
    return Report(
      Diagnostic(
        MoveRules.missingAddress, "\(owner.name) \(problem.phrase) address \(address)\(peerClause)",
        at: declaration?.address.span, help: problem.help,
        severity: problem.isCertain && plan.options.goal == .release
          ? .error : .warning,
        node: owner.name.description))
  }

  /// Returns why the new address may not lead to its node after the rollout, or `nil` if there is no problem.
  private func findProblem() -> Problem? {
    guard let answer = plan.moves.snapshot[owner.name] else { return problemWithoutAnswer() }
    let machineAddresses = answer.addresses.compactMap { IPAddress($0) }
    // The destination of SSH is known to reach the node, because its host key was found there.
    guard !machineAddresses.contains(address), IPAddress(owner.host.destination) != address else {
      return nil
    }
    if declaration?.network.isManaged == false {
      return problemWithUnmanagedNetwork(answer: answer, machineAddresses: machineAddresses)
    }
    if owner.system.isWholeSystem, owner.profile.ownConfiguration == nil {
      return problemWithGeneratedSystem()
    }
    if owner.profile.hasNetworkFiles.value { return problemWithNetworkFiles() }
    return problemWithUnmanagedNetwork(answer: answer, machineAddresses: machineAddresses)
  }

  /// Returns a problem if the address's node, which has not answered, is unselected and running nodes need the address.
  private func problemWithoutAnswer() -> Problem? {
    // `NodeStateCheck` reports a selected node that does not answer.
    guard !plan.options.nodes.contains(owner.name),
      newAddress.replacesAnother || newAddress.affectsRunningPeer
    else { return nil }
    return Problem(
      phrase: "cannot be asked whether it has",
      help:
        "run `\(suggestions.command(.status))` to see why; if the address leads to \(owner.name), \(skipAdvice)",
      isCertain: newAddress.replacesAnother && !plan.options.excludedNodes.contains(owner.name))
  }

  /// Returns a problem if the plan does not deploy the generated NixOS system that would give the node its address.
  private func problemWithGeneratedSystem() -> Problem? {
    guard ownerStep == nil else { return nil }
    return Problem(
      phrase: "does not have", help: "deploy \(owner.name) too; or \(skipAdvice)",
      isCertain: newAddress.replacesAnother)
  }

  /// Returns a problem if other nodes learn the address, but its node does not reboot to apply its network files.
  private func problemWithNetworkFiles() -> Problem? {
    guard !newAddress.peerSteps.isEmpty, ownerStep == nil || plan.options.rebootPolicy != .always else {
      return nil
    }
    return Problem(
      phrase: "does not yet have",
      help:
        "add the address on the machine first, as `deploy` does not apply network files; or \(skipAdvice)",
      isCertain: ownerStep == nil && newAddress.replacesAnother)
  }

  /// Returns a problem for a node that lacks its new address, and whose network the profile does not configure.
  ///
  /// Returns `nil` if nothing relies on the address, or if it was deployed before and NAT may provide it.
  private func problemWithUnmanagedNetwork(answer: NodeAnswer, machineAddresses: [IPAddress]) -> Problem? {
    guard newAddress.replacesAnother || !newAddress.peerSteps.isEmpty else { return nil }
    // NAT leads to another network, so it does not explain a different address in the same one.
    let declaredAddresses = owner.profile.allAddresses.map(\.address.value)
    let hasOtherAddress = machineAddresses.contains { other in
      declaration?.network.block?.value.contains(other) == true && !declaredAddresses.contains(other)
    }
    let deployedAddresses = answer.history.addresses(of: answer.status?.release)[owner.name.description] ?? []
    let wasDeployed = deployedAddresses.contains(address.description)
    guard !wasDeployed || hasOtherAddress else { return nil }
    // A new system from the user's own flake may add the address.
    let isCertain =
      ownerStep?.changesSystem != true && !wasDeployed
      && (newAddress.replacesAnother || hasOtherAddress && newAddress.affectsRunningPeer)
    return Problem(
      phrase: "does not have",
      help:
        "add the address on the machine first, or correct the profile; if NAT or the release provides it, \(skipAdvice)",
      isCertain: isCertain)
  }
}
