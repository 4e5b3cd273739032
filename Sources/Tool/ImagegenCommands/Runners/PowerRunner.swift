internal import Deployment
internal import DiagnosticRendering
internal import Diagnostics
internal import DiskGuard
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NetbootPublishing
internal import Pipeline
internal import Power
internal import Profiles

/// Queries and switches the machines of one `power` command, and collects its result.
final class PowerRunner {
  private struct Machine {
    @Indirect var node: Node
    /// The power state, or nil if it is unknown.
    var state: PowerState?
    /// The description of the planned change, or nil if the machine stays as it is.
    var plannedStep: String?
    var networkBoot: NetworkStart?
  }

  private let options: PowerOptions
  private let session: Session
  private let selection: FleetSelection
  /// The findings that have not been shown yet.
  private var report: Report
  private var machines: [Machine] = []
  private var hasSwitchedAll: Bool = false
  /// Whether a plan with changes was not confirmed.
  private var isDeclined: Bool = false

  private var repeatedCommand: String {
    OfferedCommand(typed: session.commandName, options.repeatedArguments.map(shellWord)).description
  }

  private var disksToWipe: [OrderedDisk] {
    machines.filter { $0.plannedStep != nil }.flatMap { $0.networkBoot?.disks ?? [] }
  }

  private init(options: PowerOptions, session: Session) throws {
    self.options = options
    self.session = session
    selection = try FleetSelection(
      profiles: session.profiles, operands: options.nodeNames, places: session.places, takesFleets: true)
    report = selection.report.errors
  }

  /// Queries the machines, switches them if the options ask for a change, and prints the result.
  nonisolated(nonsending) static func run(with options: PowerOptions, in session: Session) async throws
    -> ExitStatus
  {
    let runner = try PowerRunner(options: options, session: session)
    if !runner.report.hasErrors { try runner.loadMachines() }
    if !runner.report.hasErrors {
      let survey = try await runner.queryMachines()
      if let change = options.change {
        try await runner.apply(change, to: survey)
      } else {
        try runner.printStates()
      }
    }
    return try runner.printResult()
  }

  /// Loads the profiles of the selected nodes, and reports the nodes that have no BMC.
  private func loadMachines() throws {
    var namedWithoutBMC: [Node] = []
    var othersWithoutBMC: [Node] = []
    for part in selection.parts {
      let context = part.context.withoutFileContents.awaitingHardware
      for name in part.nodes {
        let checked = FleetLoading.node(name, in: context)
        report.merge(checked.report.errors)
        guard let node = checked.value?.node, !checked.report.hasErrors else { continue }
        if node.power != nil {
          machines.append(Machine(node: node))
        } else if part.isByName {
          namedWithoutBMC.append(node)
        } else {
          othersWithoutBMC.append(node)
        }
      }
    }
    report.merge(BMCSurvey.findings(ofNodesWithoutBMC: namedWithoutBMC, severity: .error))
    report.merge(
      BMCSurvey.findings(ofNodesWithoutBMC: othersWithoutBMC, severity: machines.isEmpty ? .error : .warning))
    try validateInterruptedGroups()
  }

  /// Asks the boot server what each machine would boot and its BMC whether it is on. Returns the BMCs' answers.
  private nonisolated(nonsending) func queryMachines() async throws -> BMCSurvey {
    if let warning = options.bootRoot?.warning { Console.warn(warning) }
    for (index, boot) in try await readNetworkBoots().enumerated() { machines[index].networkBoot = boot }
    let pinning = BMCPinning(pins: options.pins, consent: options.consent, repeatedCommand: repeatedCommand)
    let survey = try await BMCSurvey(
      of: machines.map(\.node), secrets: session.secrets, pinning: pinning, seconds: options.timeoutInSeconds)
    report.merge(survey.report)
    for index in machines.indices {
      guard let state = survey[machines[index].node]?.found else { continue }
      machines[index].state = state
      machines[index].plannedStep = options.change?.step(from: state)
    }
    return survey
  }

  /// Checks that a change of power is safe, has it confirmed, and switches the machines.
  private nonisolated(nonsending) func apply(_ change: PowerChange, to survey: BMCSurvey) async throws {
    if let device = change.device {
      let changing = survey.machines.filter { change.step(from: $0.found) != nil }
      report.merge(await changing.checkBoot(from: device))
    }
    if !report.hasErrors { report.merge(try await checkQuorums(during: change)) }
    guard !report.hasErrors else { return session.tell("nothing was switched") }
    guard try await confirm(change) else { return }
    // Ctrl-C must not leave a machine off.
    if case .powerCycle = change { try HostInterruption.hold() }
    let results = await survey.machines.askingEach { machine throws(BMCFailure) -> Report in
      try change.carryOut(on: machine)
    }
    for (index, result) in results.enumerated() {
      switch result {
      case .success(let findings):
        report.merge(findings)
        machines[index].state = change.goal
        session.tell("\(displayName(of: machines[index])) is \(change.goal.rawValue)")
      case .failure(let error):
        report.add(error.finding(about: machines[index].node))
        machines[index].state = nil
      }
    }
    hasSwitchedAll = !report.hasErrors
  }

  /// Throws if `--interrupt` names a quorum group that none of the selected fleets has.
  private func validateInterruptedGroups() throws {
    let groups = selection.parts.flatMap { $0.context.fleet.groups.keys.map(\.description) }.sorted()
    guard let unknown = options.interruptedGroups.first(where: { !groups.contains($0) }) else { return }
    throw CommandFailure(
      status: .findings, message: "these nodes have no quorum group \(unknown)",
      help: groups.isEmpty ? "remove the option" : "use one of: \(groups.joined(separator: ", "))")
  }

  /// Shows the plan, and returns whether it is accepted and still holds. A plan without steps needs no question.
  private nonisolated(nonsending) func confirm(_ change: PowerChange) async throws -> Bool {
    let hasSteps = machines.contains { $0.plannedStep != nil }
    var consent = options.consent
    if !hasSteps { consent.mayAsk = false }
    let decision = try await Confirmation(question: "Carry out this plan?", consent: consent).request {
      try showPlan()
    } recheck: {
      // Nodes may have been armed, and voters may have failed, while the question was open.
      try await requireUnchangedArming()
      return try await checkQuorums(during: change).errors
    }
    if case .stopped = decision, hasSteps {
      session.tell("nothing was changed; use --yes to switch the machines")
    }
    isDeclined = decision.isDeclined && hasSteps
    report.merge(decision.errors)
    return decision.isAccepted
  }

  /// Throws if a machine's permission to wipe its disks has changed on the boot server since the plan was made.
  private nonisolated(nonsending) func requireUnchangedArming() async throws {
    let boots = try await readNetworkBoots()
    for (machine, boot) in zip(machines, boots) where boot?.nonce != machine.networkBoot?.nonce {
      throw CommandFailure(
        status: .findings, message: "\(displayName(of: machine)) has been armed or disarmed since the plan",
        help: "run `\(repeatedCommand)` again")
    }
  }

  /// Asks the boot server what each machine would boot from the network. Returns an empty array without `--from`.
  private nonisolated(nonsending) func readNetworkBoots() async throws -> [NetworkStart?] {
    guard let root = options.bootRoot else { return [] }
    let view = try await root.open(secrets: session.secrets, jobs: session.jobs).look(.reports)
    return try machines.map { try view.start(of: $0.node, in: root) }
  }

  /// Asks the voters, and returns findings about quorum groups that would lose their majority during the change.
  private nonisolated(nonsending) func checkQuorums(during change: PowerChange) async throws -> Report {
    var findings = Report()
    guard change.interrupts else { return findings }
    let interrupted = Set(options.interruptedGroups.compactMap { Name($0) })
    for part in selection.parts {
      let fleet = part.context.fleet.name.value
      let running = machines.filter { $0.state != .off && $0.node.fleet == fleet }.map(\.node)
      guard running.contains(where: { $0.memberships.contains(where: \.votes) }) else { continue }
      let stopping = Set(running.map(\.name.value))
      let fleetFindings = try await session.withNodes(of: part, words: options.repeatedArguments) {
        connectedFleet in
        await OutageCheck(fleet: connectedFleet, stoppingNodes: stopping, isRestart: change.goal == .on)
          .run(interruptibleGroups: interrupted)
      }
      findings.merge(fleetFindings)
    }
    return findings
  }

  // MARK: Output

  /// Prints the table of machines and their power states, unless the output is JSON.
  private func printStates() throws {
    if session.format == .text { try Console.print(table) }
  }

  /// Prints the remaining findings or the JSON document, and returns the command's exit status.
  private func printResult() throws -> ExitStatus {
    try session.show(report, sources: selection.registry, members: jsonMembers, isFitted: true)
    return report.rolloutStatus(isDeclined: isDeclined)
  }

  /// Prints the planned power change of each machine, and the disks that a network boot would wipe.
  private func showPlan() throws {
    var plan = table
    if !disksToWipe.isEmpty { plan += "A start from the network wipes these disks:\n" + disksToWipe.table }
    if options.consent.isInteractive {
      // The operator has to see the plan and its warnings before the question, wherever standard output goes.
      Console.say(plan)
      try session.show(report, sources: selection.registry, isFitted: true)
      report = Report()
    } else if session.format == .text {
      try Console.print(plan)
    }
  }

  /// Returns the name of a machine's node, with its fleet if several fleets are selected.
  private func displayName(of machine: Machine) -> String {
    selection.parts.count > 1 ? machine.node.identity : machine.node.name.value.description
  }

  private var table: String {
    var header = ["NODE", "BMC", "POWER"]
    if options.change != nil { header += options.bootRoot == nil ? ["PLAN"] : ["PLAN", "BOOT STATE"] }
    let rows = machines.map { machine in
      let bmc = machine.node.power?.endpoint.description ?? "-"
      let state = machine.state?.rawValue ?? "unknown"
      let bootState = machine.networkBoot?.state ?? "not published"
      let cells = [displayName(of: machine), bmc, state, machine.plannedStep ?? "nothing", bootState]
      return Array(cells.prefix(header.count))
    }
    return TextTable.text([header] + rows)
  }

  private var jsonMembers: [JSONValue.Member] {
    let nodes = machines.map { machine in
      let bmc = machine.node.power?.endpoint.description
      return JSONValue.object([
        "node": .string(machine.node.name.value.description),
        "fleet": .string(machine.node.fleet.description),
        "bmc": bmc.map(JSONValue.string),
        "power": .string(machine.state?.rawValue ?? "unknown"),
        "plan": machine.plannedStep.map(JSONValue.string),
        "bootState": (machine.networkBoot?.state).map(JSONValue.string),
      ])
    }
    var members = [JSONValue.Member("nodes", .array(nodes))]
    if options.change != nil {
      members += [.init("disks", disksToWipe.json), .init("carriedOut", .bool(hasSwitchedAll))]
    }
    return members
  }
}
