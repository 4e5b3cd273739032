internal import Building
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import Host
internal import MachineInstallation
internal import NetbootEmission
internal import NetbootPublishing
internal import Power
internal import Profiles

/// The nodes of one installation, and the ways to their root, their BMCs and their systems.
struct Rack: Sendable {
  let request: RackRequest
  @Indirect var context: FleetContext
  let nodes: [Node]
  let record: RackRecord
  let shell: MachineShell

  var fleet: Fleet { context.fleet }
  /// The root, as a word of an offered command.
  var root: String { shellWord(request.root.text) }

  /// Asks the root, the BMCs and the nodes' addresses, and changes nothing. There are no machines after an error.
  func survey() async throws(CommandFailure) -> (machines: [RackMachine], report: Report) {
    let before: RootView = try await request.openRoot().look(.plan)
    guard before.exists else {
      throw CommandFailure(
        status: .findings, message: "\(root) is not a PXE directory",
        help:
          "correct --from, or run `\(imagegen: .publish, fleet.name.value, "--to", root)` and start its server"
      )
    }
    if before.rights.onlyPublishes { throw before.rights.refusal(to: "install") }
    let needed: [Node] = nodes.filter { node in
      request.isAgain || record[node]?.isDeployed == false || !before.plan.hasInstalled(node)
        || request.pinning.hasPin(for: node)
    }
    let bmcs: BMCSurvey = try await BMCSurvey(
      of: needed, secrets: request.settings.secrets, pinning: request.pinning)
    guard !bmcs.report.hasErrors else { return ([], bmcs.report) }
    let first = try await surveyMachines(with: bmcs)
    guard first.machines.contains(where: \.mayBeRestartingImage) else { return first }
    try? await Task.sleep(for: .seconds(5))
    return try await surveyMachines(with: bmcs)
  }

  private func surveyMachines(with bmcs: BMCSurvey) async throws(CommandFailure) -> (
    machines: [RackMachine], report: Report
  ) {
    var report = bmcs.report
    var keys: [Name: String] = [:]
    for (node, answer) in zip(nodes, await nodes.tryingEach(shell.shownKey)) {
      do throws(Objection) { keys[node.name.value] = try answer.get() } catch {
        report.add(error.finding(NetbootRules.installRefused, about: node.name.value))
      }
    }
    guard !report.hasErrors else { return ([], report) }
    let view: RootView = try await request.openRoot().look(.reports)
    let conditions: [Name: NodeCondition] = try await conditions(
      of: nodes.filter { keys[$0.name.value] != nil })
    // With --again, only a run that was cut off spares what it has installed.
    let isResumed: Bool = nodes.compactMap { record[$0] }.contains { $0.isAgain && !$0.isDeployed }
    let machines: [RackMachine] = nodes.map { node in
      RackMachine(
        node: node, bmc: bmcs[node], found: MachineView(of: node, in: view),
        isInstalled: view.plan.hasInstalled(node), shownKey: keys[node.name.value],
        condition: conditions[node.name.value],
        entry: record[node].flatMap { !request.isAgain || isResumed && $0.isAgain ? $0 : nil },
        isAgain: request.isAgain)
    }
    return (machines, report)
  }

  func conditions(of nodes: [Node]) async throws(CommandFailure) -> [Name: NodeCondition] {
    do throws(HostError) {
      return try await NodeCondition.query(
        nodes, buildDirectory: "\(request.settings.out)/\(fleet.name.value)",
        knownHosts: request.overSSH.pins(of: fleet.name.value))
    } catch {
      throw .environment(error)
    }
  }

  /// Publishes machines with the profiles that were shown, whatever the checkout has by now.
  nonisolated(nonsending) func publish(
    _ machines: [RackMachine], _ adjust: (inout PublishRequest) -> Void = { _ in }
  )
    async throws(CommandFailure) -> Publication
  {
    var publishing: PublishRequest = request.publishing
    (publishing.nodes, publishing.loaded) = (
      machines.map(\.node.identity), PublishedNodes(machines.map(\.node), of: context)
    )
    (publishing.wipe, publishing.rootOptions) = (request.wipe, request.rootOptions)
    (publishing.tell, publishing.interrupted) = (request.tell, request.interrupted.map(\.description))
    publishing.warn = request.warn
    adjust(&publishing)
    return try await Publication(publishing, to: request.root)
  }

  /// Those of a run that was killed. A machine that has seen its order for the last time claims it within seconds.
  func withdrawEarlierOrders(of machines: [RackMachine]) async throws(CommandFailure) {
    let nonces: [String] = machines.filter(\.isWiped).compactMap(\.found.order?.nonce)
    guard !nonces.isEmpty else { return }
    try await request.openRoot().withdraw(nonces)
    try? await Task.sleep(for: .seconds(5))
  }

  /// The groups in which a node votes.
  func groups(of node: Name) -> Set<Name> {
    Set(fleet.groups.filter { $0.value.voters.contains { $0.value == node } }.keys)
  }

  /// Whether it votes in a running cluster that has to stay up.
  func goesAlone(_ machine: RackMachine) -> Bool {
    fleet.formed.value && !groups(of: machine.name).isSubset(of: request.interrupted)
  }

  /// Asks all other voters whether they can do without it now.
  func objection(toLosing machine: RackMachine) async throws(CommandFailure) -> Objection? {
    guard !groups(of: machine.name).isSubset(of: request.interrupted),
      fleet.formed.value || machine.losesSystem
    else { return nil }
    do throws(HostError) {
      return try await ClusterGuard(
        beside: [machine.name], in: context, request.overSSH, interrupted: request.interrupted
      )
      .objection(to: machine.name, wasInstalled: machine.losesSystem)
    } catch {
      throw .environment(error)
    }
  }
}

extension RackRequest {
  /// Orders name the disks, and machines report their keys.
  var overSSH: InstallRequest {
    var request = InstallRequest(
      out: settings.out, secrets: settings.secrets, pins: [:], wiped: [], kexec: kexec)
    request.ownSystems = ownSystems
    return request
  }
}
