public import FleetAccess
internal import Bundles
public import Diagnostics
public import Encodings
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning

/// The plan that takes imagegen off hosts, one after the other, and leaves their services running.
public struct FleetEjection: DecommissionPlan {
  private let snapshot: FleetSnapshot
  private let interrupted: Set<Name>
  private var departures: [HostDeparture] = []
  /// Chosen nodes that have nothing of imagegen.
  private var untouched: [Name] = []
  /// What speaks against it.
  public private(set) var report: Report

  /// Asks the nodes, and plans.
  public init(options: DeploymentOptions, fleet: ConnectedFleet) async throws {
    interrupted = options.interruptibleGroups
    var chosen: [FleetNode] = fleet.nodes.filter { options.nodes.contains($0.name) }
    report = NodeCheck.placeholderFindings(of: chosen)
    for node in chosen where node.system.isWholeSystem {
      report.merge(
        node.finding(
          DepartureRules.hostStays,
          message: "runs NixOS, where the release is the whole system and cannot be ejected",
          help: "take the flake in the output directory as your own, and use nixos-rebuild from now on"))
    }
    let asked: [FleetNode] = fleet.nodes.filter {
      options.nodes.contains($0.name) || !$0.groups.isEmpty
    }
    snapshot = report.hasErrors ? FleetSnapshot() : await FleetSnapshot(querying: asked, shell: fleet.shell)
    guard !report.hasErrors else { return }
    chosen.loadSecrets(from: chosen.readContents(of: fleet.secrets))
    report = try CheckoutKeys(fleet.secrets).trustFindings(
      for: chosen, snapshot: snapshot, suggestions: fleet.suggestions)
    for node in chosen {
      switch snapshot.answers[node.name] {
      case .success(let answer): report.merge(node.identityFindings(for: answer))
      case .failure(let failure): report.merge(node.finding(for: failure, suggestions: fleet.suggestions))
      case nil: break
      }
    }
    guard !report.hasErrors else { return }
    for node in chosen {
      guard let answer = snapshot[node.name] else { continue }
      let departure: HostDeparture = try await HostDeparture(.eject, node: node, answer: answer, in: fleet)
      report.merge(departure.report)
      report.merge(majorities(without: departure, snapshot: snapshot, fleet: fleet))
      if departure.plan == nil { untouched.append(node.name) } else { departures.append(departure) }
    }
  }

  /// Says if a group cannot spare a voter whose service has to restart.
  private func majorities(
    without departure: HostDeparture, snapshot: FleetSnapshot, fleet: ConnectedFleet
  )
    -> Report
  {
    let node: FleetNode = departure.node
    let restarting: Set<Name> = node.services(withUnits: departure.plan?.restarts ?? [])
    var report: Report = Report()
    for group in node.groups
    where restarting.contains(group.service.value) && !interrupted.contains(group.name.value) {
      let others: [FleetNode] = fleet.nodes.filter { other in
        other.name != node.name && group.voters.contains { $0.value == other.name }
      }
      let ready: Int = others.count { snapshot.countsTowardsQuorum($0, in: group) }
      guard 2 * ready <= group.voters.count else { continue }
      report.merge(
        node.finding(
          RolloutRules.majority,
          message:
            "has to restart \(group.service.value), and only \(ready) other voters of group \(group.name.value) are ready",
          help:
            "repair the others, or accept the interruption with `\(fleet.suggestions.retry) --interrupt \(group.name.value)`"
        ))
    }
    return report
  }

  public var isEmpty: Bool { departures.isEmpty }

  public var text: String {
    guard !report.hasErrors else { return "cannot be ejected now\n" }
    guard !isEmpty else { return "nothing to do: imagegen is not on \(untouched.abridged)\n" }
    let steps: [String] = departures.enumerated().map { index, departure in
      "\(index + 1). \(departure.node.name) gets plain files, and loses its releases, its release keys and imagegen-install\n"
        + departure.details
    }
    return "imagegen leaves \(countPhrase(departures.count, noun: "host")), whose services go on\n"
      + steps.joined()
      + "no login and no firewall rule ends; the secrets stay, and nothing renews certificates any more\n"
      + (untouched.isEmpty ? "" : "unchanged: \(untouched.listed)\n")
  }

  public var json: JSONValue {
    .object([
      "eject": .array(
        departures.map { .object(["name": .string($0.node.name.description), "host": $0.plan?.json]) }),
      "unchanged": .strings(untouched.map(\.description)),
    ])
  }

  public func summary(suggestions: CommandSuggestions) -> String {
    "ejected \(departures.map(\.node.name).abridged); take each out of the profiles, or `deploy` will offer to take it over again"
  }

  public func execute(with deployer: Deployer, progress: ProgressLog) async throws
    -> Report
  {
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
    return majorities(without: departure, snapshot: current, fleet: fleet)
  }
}
