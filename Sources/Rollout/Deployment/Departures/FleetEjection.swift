internal import Bundles
public import Diagnostics
public import Encodings
public import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning

/// The plan that removes imagegen from hosts, one after the other, and leaves their services running.
public struct FleetEjection: DecommissionPlan {
  private let snapshot: FleetSnapshot
  /// The groups that the operator allows to lose their majority.
  private let interruptibleGroups: Set<Name>
  private var departures: [HostDeparture] = []
  /// The selected nodes that imagegen is not on.
  private var unchangedNodes: [Name] = []
  public private(set) var report: Report

  /// Queries the selected nodes and the fleet's voters, and plans the ejection.
  public init(options: DeploymentOptions, fleet: ConnectedFleet) async throws {
    interruptibleGroups = options.interruptibleGroups
    var selectedNodes = fleet.nodes.filter { options.nodes.contains($0.name) }
    report = Self.profileFindings(for: selectedNodes)
    guard !report.hasErrors else {
      snapshot = FleetSnapshot()
      return
    }
    let queriedNodes = fleet.nodes.filter { options.nodes.contains($0.name) || !$0.groups.isEmpty }
    snapshot = await FleetSnapshot(querying: queriedNodes, shell: fleet.shell)
    selectedNodes.loadSecrets(from: selectedNodes.readContents(of: fleet.secrets))
    report = try accessFindings(for: selectedNodes, in: fleet)
    guard !report.hasErrors else { return }
    for node in selectedNodes {
      guard let answer = snapshot[node.name] else { continue }
      let departure = try await HostDeparture(.eject, node: node, answer: answer, in: fleet)
      report.merge(departure.report)
      report.merge(quorumFindings(for: departure, snapshot: snapshot, fleet: fleet))
      if departure.plan == nil {
        unchangedNodes.append(node.name)
      } else {
        departures.append(departure)
      }
    }
  }

  /// Reports the nodes that cannot be ejected because they have placeholder addresses or run NixOS.
  private static func profileFindings(for nodes: [FleetNode]) -> Report {
    var report = NodeStateCheck.placeholderFindings(of: nodes)
    for node in nodes where node.system.isWholeSystem {
      report.merge(
        node.finding(
          DepartureRules.hostStays,
          message: "runs NixOS, where the release is the whole system and cannot be ejected",
          help: "take the flake in the output directory as your own, and use nixos-rebuild from now on"))
    }
    return report
  }

  /// Reports the nodes that do not trust this checkout's keys, are unreachable, or have the wrong identity.
  private func accessFindings(for nodes: [FleetNode], in fleet: ConnectedFleet) throws -> Report {
    var report = try CheckoutKeys(fleet.secrets).trustFindings(
      for: nodes, snapshot: snapshot, suggestions: fleet.suggestions)
    for node in nodes {
      switch snapshot.answers[node.name] {
      case .success(let answer): report.merge(node.identityFindings(for: answer))
      case .failure(let failure): report.merge(node.finding(for: failure, suggestions: fleet.suggestions))
      case nil: break
      }
    }
    return report
  }

  /// Reports each quorum group that would lose its majority while ejecting the host restarts its service.
  private func quorumFindings(for departure: HostDeparture, snapshot: FleetSnapshot, fleet: ConnectedFleet)
    -> Report
  {
    let node = departure.node
    let restartedServices = node.services(withUnits: departure.plan?.restarts ?? [])
    var report = Report()
    for group in node.groups
    where restartedServices.contains(group.service.value) && !interruptibleGroups.contains(group.name.value) {
      let otherVoters = fleet.nodes.filter { other in
        other.name != node.name && group.voters.contains { $0.value == other.name }
      }
      let readyCount = otherVoters.count { snapshot.countsTowardsQuorum($0, in: group) }
      guard 2 * readyCount <= group.voters.count else { continue }
      report.merge(
        node.finding(
          RolloutRules.majority,
          message:
            "has to restart \(group.service.value), and only \(readyCount) other voters of group \(group.name.value) are ready",
          help:
            "repair the others, or accept the interruption with `\(fleet.suggestions.retry) --interrupt \(group.name.value)`"
        ))
    }
    return report
  }

  public var isEmpty: Bool { departures.isEmpty }

  public var text: String {
    guard !report.hasErrors else { return "cannot be ejected now\n" }
    guard !isEmpty else { return "nothing to do: imagegen is not on \(unchangedNodes.abridged)\n" }
    let steps = departures.enumerated().map { index, departure in
      "\(index + 1). \(departure.node.name) gets plain files, and loses its releases, its release keys and imagegen-install\n"
        + departure.details
    }
    return "imagegen leaves \(countPhrase(departures.count, noun: "host")), whose services go on\n"
      + steps.joined()
      + "no login and no firewall rule ends; the secrets stay, and nothing renews certificates any more\n"
      + (unchangedNodes.isEmpty ? "" : "unchanged: \(unchangedNodes.listed)\n")
  }

  public var json: JSONValue {
    .object([
      "eject": .array(
        departures.map { .object(["name": .string($0.node.name.description), "host": $0.plan?.json]) }),
      "unchanged": .strings(unchangedNodes.map(\.description)),
    ])
  }

  /// Returns the line that names the ejected hosts, and advises deleting them from the profiles.
  public func summary(suggestions: CommandSuggestions) -> String {
    "ejected \(departures.map(\.node.name).abridged); take each out of the profiles, or `deploy` will offer to take it over again"
  }

  /// Takes the leases and ejects the hosts one after the other. Stops at the first error.
  public func execute(with deployer: Deployer, progress: ProgressLog) async throws -> Report {
    let fleet = deployer.fleet
    let leases = try Leases(forDepartureChanging: departures.map(\.node), in: fleet, snapshot: snapshot)
    let context = try deployer.beginRun(options: DeploymentOptions(), progress: progress)
    return await leases.whileHeld(context: context) {
      await FindingCollector.collect { findings throws(PhaseFailure) in
        for departure in departures {
          try findings.require(await checkReadiness(for: departure, in: fleet))
          try findings.require(await departure.execute(context: context))
        }
      }
    }
  }

  /// Reports an error if the operator has pressed Ctrl-C, or if a group can no longer spare the node.
  private func checkReadiness(for departure: HostDeparture, in fleet: ConnectedFleet) async -> Report {
    guard !HostInterruption.isWanted else {
      return departure.node.finding(
        RolloutRules.interrupted, message: "was next when the run was interrupted",
        help: "run `\(fleet.suggestions.retry)` to continue")
    }
    guard departure.plan?.restarts.isEmpty == false, !departure.node.groups.isEmpty else { return Report() }
    let current = await FleetSnapshot(querying: fleet.nodes.filter { !$0.groups.isEmpty }, shell: fleet.shell)
    return quorumFindings(for: departure, snapshot: current, fleet: fleet)
  }
}
