internal import Bundles
public import Diagnostics
public import Encodings
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning

/// The plan that takes imagegen off hosts, one after the other, and leaves their services running.
public struct FleetEjection: FinalPlan {
  private let survey: FleetSurvey
  private let interrupted: Set<Name>
  private var departures: [HostDeparture] = []
  /// Chosen nodes that have nothing of imagegen.
  private var untouched: [Name] = []
  /// What speaks against it.
  public private(set) var report: Report

  /// Asks the nodes, and plans.
  public init(_ choices: DeploymentChoices, of deployment: FleetDeployment) async throws(CommandFailure) {
    interrupted = choices.interrupted
    var chosen: [DeploymentNode] = deployment.nodes.filter { choices.nodes.contains($0.name) }
    report = PlanCheck.placeholders(of: chosen)
    for node in chosen where node.system.isWholeSystem {
      report.merge(
        node.finding(
          DepartureRules.hostStays, "runs NixOS, where the release is the whole system and cannot be ejected",
          help: "take the flake in the output directory as your own, and use nixos-rebuild from now on"))
    }
    let asked: [DeploymentNode] = deployment.nodes.filter {
      choices.nodes.contains($0.name) || !$0.groups.isEmpty
    }
    survey = report.hasErrors ? FleetSurvey() : await FleetSurvey(asked, deployment.shell)
    guard !report.hasErrors else { return }
    chosen.read(chosen.contents(of: deployment.secrets))
    report = try deployment.checkoutKeys().findings(chosen, survey, deployment.next)
    for node in chosen {
      switch survey.answers[node.name] {
      case .success(let answer): report.merge(node.identityFindings(answer))
      case .failure(let failure): report.merge(node.finding(failure, deployment.next))
      case nil: break
      }
    }
    guard !report.hasErrors else { return }
    for node in chosen {
      guard let answer = survey[node.name] else { continue }
      let departure: HostDeparture = try await HostDeparture(.eject, node, answer, in: deployment)
      report.merge(departure.report)
      report.merge(majorities(without: departure, survey, deployment))
      if departure.plan == nil { untouched.append(node.name) } else { departures.append(departure) }
    }
  }

  /// Says if a group cannot spare a voter whose service has to restart.
  private func majorities(
    without departure: HostDeparture, _ survey: FleetSurvey, _ deployment: FleetDeployment
  )
    -> Report
  {
    let node: DeploymentNode = departure.node
    let restarting: Set<Name> = node.services(withUnits: departure.plan?.restarts ?? [])
    var report: Report = Report()
    for group in node.groups
    where restarting.contains(group.service.value) && !interrupted.contains(group.name.value) {
      let others: [DeploymentNode] = deployment.nodes.filter { other in
        other.name != node.name && group.voters.contains { $0.value == other.name }
      }
      let ready: Int = others.count { survey.counts($0, in: group) }
      guard 2 * ready <= group.voters.count else { continue }
      report.merge(
        node.finding(
          RolloutRules.majority,
          "has to restart \(group.service.value), and only \(ready) other voters of group \(group.name.value) are ready",
          help:
            "repair the others, or accept the interruption with `\(deployment.next.again) --interrupt \(group.name.value)`"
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
    return "imagegen leaves \(DeploymentPlan.count(departures.count, "host")), whose services go on\n"
      + steps.joined()
      + "no login and no firewall rule ends; the secrets stay, and nothing renews certificates any more\n"
      + (untouched.isEmpty ? "" : "unchanged: \(untouched.listed)\n")
  }

  public var value: JSONValue {
    .object([
      "eject": .array(
        departures.map { .object(["name": .string($0.node.name.description), "host": $0.plan?.json]) }),
      "unchanged": .strings(untouched.map(\.description)),
    ])
  }

  public func summary(_ next: NextCommands) -> String {
    "ejected \(departures.map(\.node.name).abridged); take each out of the profiles, or `deploy` will offer to take it over again"
  }

  public func carryOut(in deployment: FleetDeployment, talk: RolloutTalk) async throws(CommandFailure)
    -> Report
  {
    let changing: [DeploymentNode] = departures.map(\.node)
    let leases: Leases = try Leases(
      changing: changing, among: deployment.managedNodes(survey, with: changing), survey: survey,
      deployment.secrets)
    let context: RunContext = try deployment.begin(DeploymentChoices(), talk: talk)
    return await leases.holding(context) {
      var report: Report = Report()
      for departure in departures where !report.hasErrors {
        guard !HostInterruption.isWanted else {
          return departure.node.finding(
            RolloutRules.interrupted, "was next when the run was interrupted",
            help: "run `\(context.next.again)` to continue")
        }
        if departure.plan?.restarts.isEmpty == false, !departure.node.groups.isEmpty {
          let now: FleetSurvey = await FleetSurvey(
            deployment.nodes.filter { !$0.groups.isEmpty }, context.shell)
          report = majorities(without: departure, now, deployment)
        }
        if !report.hasErrors { report = await departure.carryOut(context) }
      }
      return report
    }
  }
}
