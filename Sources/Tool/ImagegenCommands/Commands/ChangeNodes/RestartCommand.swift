internal import CommandLineKit
internal import Deployment
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Pipeline
internal import Profiles

/// `imagegen restart` restarts services on running nodes.
struct RestartCommand: RolloutCommand {
  static let spec: CommandSpec = .init(
    "restart", summary: "restart a service on running nodes, without losing a quorum",
    discussion: """
      Keeps the releases, and restarts the service in the steps of a rollout. Shows its plan; at a terminal it then \
      asks for confirmation, which --yes skips. The only fleet's name can be left out, except with --yes.
      """,
    operands: [OperandSpec("SERVICE", .one, help: "service name, or several with commas"), .nodes],
    options: [.allNodes, .fleet] + PlanOptions.specs + RolloutOptions.specs(includingOffline: true),
    examples: [
      .init("imagegen restart nginx", "show the steps for the only fleet, and ask"),
      .init("imagegen restart nginx,app web1 --yes", "restart two services on one node"),
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = .all

  private let services: [String]
  private let nodes: NodeOperands
  let planning: PlanOptions
  let rollout: RolloutOptions
  let payload: RolloutPayload = .nothing
  /// The operands of `restart` as they were typed, for advice on their order.
  private let operands: [String]

  init(_ arguments: ParsedArguments, in session: Session) throws {
    let operands = arguments.operands
    let services = operands[0].split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    do {
      nodes = try NodeOperands(
        arguments, in: session, names: Array(operands.dropFirst()), form: "\(operands[0]) FLEET")
    } catch {
      throw Self.missingServiceError(for: operands, in: session)
        ?? Self.unknownServiceError(among: services, in: session) ?? error
    }
    self.services = services
    self.operands = operands
    planning = try PlanOptions(arguments, in: session)
    rollout = try RolloutOptions(arguments)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    try await RolloutRunner.run(self, in: session).printResult()
  }

  /// Loads the fleets that the operands name, and throws if the options do not suit them.
  func selectFleets(in session: Session) throws -> FleetSelection {
    let selection: FleetSelection
    do {
      selection = try nodes.loadFleets(in: session, reading: .lenient)
    } catch {
      guard let corrected = correctedOperands(in: session) else { throw error }
      throw CommandFailure(error).suggestingOrder(corrected, for: .restart)
    }
    try rollout.validate(for: selection)
    try selection.requireOneFleet(for: "restart")
    return selection
  }

  /// Returns the command line that makes the same plan for one fleet again.
  func repeatedCommand(for part: FleetSelection.Part) -> RepeatedCommand {
    let operands = [services.joined(separator: ",")] + nodes.repeatedArguments(for: part)
    return RepeatedCommand(
      verb: .restart, arguments: operands + rollout.repeatedArguments, decisions: rollout.decisions)
  }

  /// Sets a restart of the services as the rollout's goal, or throws if one of them cannot be restarted.
  func configure(_ settings: inout DeploymentOptions, for fleet: ConnectedFleet) throws {
    settings.goal = .restart(Set(try services.map { try fleet.restartableService(named: $0) }))
  }

  /// Returns the operands in the right order if the services were typed after the nodes, and nil otherwise.
  private func correctedOperands(in session: Session) -> [String]? {
    guard operands.count > 1, let last = operands.last,
      let selection = FleetSelection.lookUp(Array(operands.dropLast()), in: session)
    else { return nil }
    let firstService = String(last.prefix { $0 != "," })
    return selection.serviceNames.contains(firstService) ? [last] + operands.dropLast() : nil
  }

  /// Returns an error if the operands name nodes and leave out the service, and nil otherwise.
  private static func missingServiceError(for operands: [String], in session: Session) -> CommandFailure? {
    guard let selection = FleetSelection.lookUp(operands, in: session),
      !selection.serviceNames.contains(operands[0])
    else { return nil }
    let command = OfferedCommand(.restart, ["SERVICE"] + operands)
    return .usage(
      "restart needs a service before \(operands[0])", help: "run `\(command)` with the same options")
  }

  /// Returns an error if no fleet has one of the services, so that no help repeats its name. Returns nil otherwise.
  private static func unknownServiceError(among services: [String], in session: Session) -> CommandFailure? {
    guard let selection = FleetSelection.lookUp([], in: session), !selection.report.hasErrors else {
      return nil
    }
    let knownNames = Set(selection.serviceNames).sorted()
    guard let unknownName = services.first(where: { !knownNames.contains($0) }) else { return nil }
    let advice = knownNames.isEmpty ? "add a service to the fleet" : "use one of: \(knownNames.abridged())"
    return .usage("no fleet has a service `\(unknownName)`", help: advice)
  }
}

extension FleetSelection {
  fileprivate var serviceNames: [String] { parts.flatMap(\.context.fleet.services.keys).map(\.description) }
}
