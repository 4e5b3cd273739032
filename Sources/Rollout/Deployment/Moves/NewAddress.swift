internal import FleetAccess
internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// An address that a rollout gives to nodes whose releases are not known to have it. Only these are compared with their
/// machines, as a machine behind NAT never has its address.
struct NewAddress: Sendable {
  let address: IPAddress
  let owner: FleetNode
  /// The steps that bring it to other nodes.
  private(set) var peers: [DeploymentStep] = []
  /// Whether a release loses another address of that node for it.
  private(set) var replacesAnother: Bool = false

  /// In order of address.
  static func all(
    in steps: [Name: DeploymentStep], records: [Name: [String: [String]]], of nodes: [FleetNode]
  )
    -> [NewAddress]
  {
    let owners: [String: FleetNode] = nodes.reduce(into: [:]) { $0[$1.name.description] = $1 }
    var found: [IPAddress: NewAddress] = [:]
    for step in nodes.compactMap({ steps[$0.name] }) {
      guard let history = step.answer?.history else { continue }
      let former: [String: [String]] = history.addresses(of: step.currentRelease)
      for (name, texts) in records[step.node.name] ?? history.addresses(of: step.targetRelease) {
        guard let owner = owners[name] else { continue }
        let known: [String] = former[name] ?? []
        for address in texts.filter({ !known.contains($0) }).compactMap({ IPAddress($0) }) {
          var new: NewAddress = found[address] ?? NewAddress(address: address, owner: owner)
          if owner.name != step.node.name { new.peers.append(step) }
          if !known.allSatisfy(texts.contains) { new.replacesAnother = true }
          found[address] = new
        }
      }
    }
    return found.values.sorted { $0.address < $1.address }
  }

  func findings(in plan: DeploymentPlan, of fleet: Fleet, suggestions: CommandSuggestions) -> Report {
    guard !plan.options.skippedRules.contains(NodeRule.address.rawValue),
      let (problem, help, isCertain) = obstacle(in: plan, suggestions: suggestions)
    else { return Report() }
    let users: String = peers.isEmpty ? "" : ", which \(peers.map(\.node.name).abridged) would get"
    return Report(
      Diagnostic(
        MoveRules.missingAddress, "\(owner.name) \(problem) address \(address)\(users)",
        at: declared?.address.span,
        help: help,
        severity: isCertain && plan.options.goal == .release
          ? fleet.compatibility.severity(of: MoveRules.missingAddress) : .warning,
        node: owner.name.description))
  }

  private var declared: LinkAddress? { owner.profile.addresses.first { $0.address.value == address } }

  private func obstacle(in plan: DeploymentPlan, suggestions: CommandSuggestions) -> (
    String, help: String, isCertain: Bool
  )? {
    let skip: String = "run `\(suggestions.retry) --skip \(NodeRule.address.rawValue)`"
    guard let answer = plan.moves.snapshot[owner.name] else {
      // The plan says itself why a chosen node does not answer.
      guard !plan.options.nodes.contains(owner.name), replacesAnother || reachesRunningPeer else {
        return nil
      }
      return (
        "cannot be asked whether it has",
        "run `\(suggestions.command(.status))` to see why; if the address leads to \(owner.name), \(skip)",
        replacesAnother && !plan.options.excludedNodes.contains(owner.name)
      )
    }
    let present: [IPAddress] = answer.addresses.compactMap { IPAddress($0) }
    // ssh has found the node's host key there.
    guard !present.contains(address), IPAddress(owner.host.destination) != address else { return nil }
    let step: DeploymentStep? = plan.steps[owner.name]
    if owner.system.isWholeSystem, owner.profile.ownConfiguration == nil {
      return step != nil ? nil : ("does not have", "deploy \(owner.name) too; or \(skip)", replacesAnother)
    }
    if owner.profile.hasNetworkFiles.value {
      guard !peers.isEmpty, step == nil || plan.options.rebootPolicy != .always else { return nil }
      return (
        "does not yet have",
        "add the address on the machine first, as `deploy` does not apply network files; or \(skip)",
        step == nil && replacesAnother
      )
    }
    let accepted: [String] =
      answer.history.addresses(of: answer.status?.release)[owner.name.description] ?? []
    guard replacesAnother || !peers.isEmpty else { return nil }
    // NAT leads to another network.
    let named: [IPAddress] = owner.profile.addresses.map(\.address.value)
    let hasOther: Bool = present.contains {
      declared?.network.block?.value.contains($0) == true && !named.contains($0)
    }
    let isAccepted: Bool = accepted.contains(address.description)
    guard !isAccepted || hasOther else { return nil }
    // The user's own flake may bring the address.
    let isCertain: Bool =
      step?.changesSystem != true && !isAccepted && (replacesAnother || hasOther && reachesRunningPeer)
    return (
      "does not have",
      "add the address on the machine first, or correct the profile; if NAT or the release provides it, \(skip)",
      isCertain
    )
  }

  /// Without a record, a peer on which nothing changes has had the address before.
  private var reachesRunningPeer: Bool {
    peers.contains {
      !$0.isFirstRelease && ($0.affectedServices != [] || $0.effect?.changed.contains("etc/hosts") == true)
    }
  }
}
