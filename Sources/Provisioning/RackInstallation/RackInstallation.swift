internal import Building
public import Diagnostics
public import DiskGuard
internal import Encodings
internal import FleetAccess
public import FleetModel
internal import Host
internal import MachineInstallation
internal import NetbootEmission
internal import NetbootPublishing
public import Pipeline
internal import Profiles

/// `imagegen install --from`: checks everything, asks once, and takes machines from off to serving.
public struct RackInstallation {
  /// Deploys to nodes while others do not run yet, and says whether that has succeeded.
  public typealias Rollout =
    nonisolated(nonsending) (_ nodes: [Name], _ without: [Name]) async throws(CommandFailure) -> Bool

  public private(set) var report: Report = Report()
  /// For each node, its name and what is to be done.
  public private(set) var plan: [[String]] = []
  public private(set) var disks: [OrderedDisk] = []
  /// For each node, its name, its last stage and its result. Empty unless the plan was agreed to, or had nothing to do.
  public private(set) var results: [[String]] = []
  public private(set) var isCarriedOut: Bool = false

  /// - Parameter confirm: Is shown the plan and its warnings, if there is anything to do.
  public nonisolated(nonsending) static func run(
    _ part: FleetSelection.Part, of selection: FleetSelection, _ request: RackRequest,
    confirm: (RackInstallation) throws(CommandFailure) -> Bool, deploy: Rollout
  ) async throws(CommandFailure) -> RackInstallation {
    try requireHardware(of: part, request)
    var request = request
    request.ownSystems = try OwnSystems(
      of: part, files: request.files, secrets: request.settings.secrets, out: request.settings.out)
    var installation: RackInstallation = RackInstallation()
    installation.report = try await ArmedInstallation.build(part, of: selection, request.settings)
    guard !installation.report.hasErrors else { return installation }
    let nodes: [Node] = part.nodes.compactMap { FleetLoading.node($0, in: part.context).value?.node }
    try request.wipe.check(against: nodes)
    let fleet: Name = part.context.fleet.name.value
    let shell: MachineShell
    do throws(HostError) { shell = try MachineShell(to: nodes, of: fleet, request.overSSH) } catch {
      throw .environment(error)
    }
    do throws(CommandFailure) {
      try await RackRecord.with(of: fleet, out: request.settings.out) { record throws(CommandFailure) in
        let rack: Rack = Rack(
          request: request, context: part.context, nodes: nodes, record: record, shell: shell)
        try await installation.install(rack, confirm: confirm, deploy: deploy)
      }
    } catch {
      await shell.close()
      throw error
    }
    await shell.close()
    return installation
  }

  /// The build would only point at the defaults that these nodes share with the others.
  private static func requireHardware(of part: FleetSelection.Part, _ request: RackRequest)
    throws(CommandFailure)
  {
    let context: FleetContext = part.context.withoutFileContents.awaitingHardware
    let awaited: [String] = part.nodes.filter {
      FleetLoading.node($0, in: context).value?.lacksHardware == true
    }.map(\.description)
    guard let first = awaited.first else { return }
    let words: [String] = [context.profiles.folder, "--from", request.root.text].map(shellWord)
    throw CommandFailure(
      status: .findings,
      message: "these nodes lack a MAC address or a system disk: \(awaited.abridged(to: 10))",
      help:
        "let the boot server discover their machines, and run `\(OfferedCommand(.importDiscovered, words))`; "
        + "or leave them out, as with --without \(first)")
  }

  private nonisolated(nonsending) mutating func install(
    _ rack: Rack, confirm: (RackInstallation) throws(CommandFailure) -> Bool, deploy: Rollout
  ) async throws(CommandFailure) {
    var machines: [RackMachine]
    (machines, report) = try await rack.survey()
    if !report.hasErrors { report.merge(try await rack.check(machines)) }
    guard !report.hasErrors else { return }
    plan = machines.map { ["\($0.name)", $0.intention] }
    disks = machines.filter(\.isWiped).flatMap {
      rack.request.wipe.terms(for: $0.node, now: 0).disks(of: $0.node)
    }
    guard machines.contains(where: { $0.isWiped || $0.isUnderWay }) else {
      return try await conclude(RackRun([], of: rack), machines, rack)
    }
    guard try confirm(self) else { return }
    try await rack.withdrawEarlierOrders(of: machines)
    // The build and the question may have taken an hour.
    let (present, found): ([RackMachine], Report) = try await rack.survey()
    report.merge(found.errors)
    for (now, shown) in zip(present, machines)
    where now.isWiped && !shown.isWiped || now.losesSystem && !shown.losesSystem {
      report.add(MachineSteps.overtaken.finding(NetbootRules.installRefused, about: now.name))
    }
    report.merge(try await rack.checkClusterRecovery(afterWiping: present.filter(\.isWiped)))
    guard !report.hasErrors else { return }
    (machines, isCarriedOut) = (present, true)
    var run: RackRun = RackRun(machines, of: rack)
    try await run.carryOut(deploy: deploy)
    try await conclude(run, machines, rack)
    if !report.hasErrors { try rack.record.change { for node in rack.nodes { $0[node.name.value] = nil } } }
  }

  /// Asks every node that should serve by now whether it does.
  private nonisolated(nonsending) mutating func conclude(
    _ run: RackRun, _ machines: [RackMachine], _ rack: Rack
  )
    async throws(CommandFailure)
  {
    let asked: [RackMachine] = machines.filter {
      run.board[$0.name].isDeployed || !$0.isWiped && !$0.isUnderWay
    }
    let conditions: [Name: NodeCondition] = try await rack.conditions(of: asked.map(\.node))
    var unfinished: [String] = []
    for machine in machines {
      let (row, condition): (RackBoard.Row, NodeCondition?) = (
        run.board[machine.name], conditions[machine.name]
      )
      if row.isDeployed, condition == .ready { run.board[machine.name].stage = "ready" }
      var failure: Objection? = row.failure ?? condition.flatMap { objection(to: $0, of: machine, rack) }
      if row.isClaimed {
        failure = Objection(
          (failure?.text ?? "is not finished")
            + "; its former system is gone, and a machine that has started installing stays armed",
          failure?.help ?? MachineSteps.again)
      }
      let isTouched: Bool = row.isClaimed || row.nonce != nil || machine.isUnderWay
      if let failure {
        report.add(
          failure.finding(
            isTouched ? NetbootRules.installFailed : NetbootRules.installRefused, about: machine.name))
      } else if condition == nil {
        unfinished.append("\(machine.name)")
      }
      let result: String =
        failure?.text ?? (condition == nil ? "not finished" : row.isDeployed ? "installed" : "unchanged")
      results.append(["\(machine.name)", condition == .ready ? "ready" : row.stage ?? "-", result])
    }
    guard unfinished.isEmpty else {
      return report.add(
        Diagnostic(
          NetbootRules.installFailed,
          "the installation of \(unfinished.abridged()) is not finished: \(run.stop ?? "it has stopped")",
          at: nil, help: "the same command resumes from here"))
    }
  }

  private func objection(to condition: NodeCondition, of machine: RackMachine, _ rack: Rack) -> Objection? {
    guard let fault = condition.problem else { return nil }
    if case .skip(let reason) = machine.work, reason != .installed {
      return Objection("counts as installed, as it \(reason.text)", rack.choice(for: machine.node))
    }
    return Objection(
      "is installed, but \(fault)",
      "look at `\(imagegen: .status, machine.node.identity)`; " + rack.choice(for: machine.node))
  }
}
