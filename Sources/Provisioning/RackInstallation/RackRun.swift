internal import Diagnostics
internal import FleetModel
internal import Host
internal import MachineInstallation
internal import NetbootEmission
internal import NetbootPublishing

/// Installs machines in waves, and leaves nothing armed that has not begun.
struct RackRun {
  private let rack: Rack
  private let machines: [RackMachine]
  private let watch: RootWatch
  let board: RackBoard
  /// Why it has ended before its last step.
  private(set) var stop: String?

  init(_ machines: [RackMachine], of rack: Rack) {
    (self.machines, self.rack) = (machines.filter { $0.isWiped || $0.isUnderWay }, rack)
    (watch, board) = (RootWatch(rack.request), RackBoard(tell: rack.request.tell))
  }

  private var goesOn: Bool { stop == nil && !HostInterruption.isWanted }

  nonisolated(nonsending) mutating func carryOut(deploy: RackInstallation.Rollout)
    async throws(CommandFailure)
  {
    do throws(HostError) { try HostInterruption.hold() } catch { throw .environment(error) }
    try rack.record.change { [machines] in for machine in machines { $0[machine.name] = machine.nextEntry } }
    do throws(CommandFailure) { try await install(deploy: deploy) } catch {
      if !HostInterruption.isWanted {
        try? await tidy(machines)
        throw error
      }
    }
    if HostInterruption.isWanted { stop = "imagegen was interrupted" }
    try await tidy(machines)
  }

  private nonisolated(nonsending) mutating func install(deploy: RackInstallation.Rollout)
    async throws(CommandFailure)
  {
    // An installer that has failed restarts when it is published with a corrected profile.
    try await publish(machines.filter { $0.work == .follow && $0.found.seen?.installStage == .failed })
    try await examine(machines.filter { $0.work == .install })
    var isProven: Bool = false
    while goesOn, let wave = rack.waves(of: pending(machines), isProven: isProven).first {
      try await install(wave)
      let failed: [RackMachine] = wave.filter { !board[$0.name].isUp }
      try await tidy(failed)
      // Whatever has served is back before more goes down.
      if wave.contains(where: isNeeded) { try await release(wave.filter(isNeeded), deploy) }
      if let name = failed.first(where: { isNeeded($0) || !isProven && board[$0.name].nonce != nil })?.name {
        stop = stop ?? "\(name) has failed"
      }
      isProven = isProven || failed.count < wave.count
    }
    if let voter = machines.first(where: {
      !board[$0.name].isUp && !rack.groups(of: $0.name).isEmpty && !rack.goesAlone($0)
    }) {
      stop = stop ?? "the voters of a new cluster start together, and \(voter.name) is missing"
    }
    try await release(machines, deploy)
  }

  private func pending(_ some: [RackMachine]) -> [RackMachine] {
    some.filter { board[$0.name].failure == nil && !board[$0.name].isUp }
  }

  private func isNeeded(_ machine: RackMachine) -> Bool {
    rack.goesAlone(machine) || machine.hasServed && rack.request.interrupted.isEmpty
  }

  private nonisolated(nonsending) func install(_ wave: [RackMachine]) async throws(CommandFailure) {
    for machine in wave where machine.isWiped && rack.goesAlone(machine) {
      board[machine.name].failure = try await rack.objection(toLosing: machine)
    }
    try await examine(pending(wave).filter(\.isReplaced))
    // A boot takes minutes, in which another voter may fail.
    for machine in pending(wave) where machine.isReplaced && rack.goesAlone(machine) {
      board[machine.name].failure = try await rack.objection(toLosing: machine)
    }
    let view: RootView = try await watch.next()
    try await arm(pending(wave).filter(\.isWiped), in: view)
    guard goesOn else { return }
    await each(pending(wave)) { steps throws(Objection) in
      try await steps.install(since: MachineView(of: steps.machine.node, in: view).horizon)
    }
  }

  private nonisolated(nonsending) func examine(_ some: [RackMachine]) async throws(CommandFailure) {
    try await publish(some)
    guard goesOn, !some.isEmpty else { return }
    if some.contains(where: \.isInstalled) {
      let view: RootView = try await watch.next()
      let held: [String] = some.filter {
        $0.isInstalled && MachineView(of: $0.node, in: view).machine?.state == .installed
      }
      .map(\.node.identity)
      if !held.isEmpty { _ = try await rack.request.openRoot().perform(.disarm, on: held) }
    }
    await each(some) { steps throws(Objection) in try await steps.examine() }
  }

  private nonisolated(nonsending) func arm(_ some: [RackMachine], in view: RootView)
    async throws(CommandFailure)
  {
    var tickets: [String: OrderTicket] = [:]
    for machine in some where goesOn {
      let now: MachineView = MachineView(of: machine.node, in: view)
      guard let known = now.machine, known.state == .discover, !now.isWriting,
        machine.isInstalled || !known.history.isInstalled
      else {
        board[machine.name].failure = MachineSteps.overtaken
        continue
      }
      tickets[machine.node.identity] = try OrderTicket(for: known)
      board[machine.name].nonce = tickets[machine.node.identity]?.nonce
    }
    guard goesOn else { return }
    try rack.record.change {
      for machine in some { $0[machine.name]?.switchedAt = HostClock.secondsSince1970 }
    }
    await each(pending(some)) { steps throws(Objection) in try await steps.cutPower() }
    try await publish(pending(some)) { ($0.isArming, $0.tickets) = (true, tickets) }
    for machine in pending(some) where goesOn { board[machine.name].stage = "armed" }
  }

  private nonisolated(nonsending) func publish(
    _ some: [RackMachine], _ adjust: (inout PublishRequest) -> Void = { _ in }
  ) async throws(CommandFailure) {
    guard goesOn, !some.isEmpty else { return }
    let publication: Publication = try await rack.publish(some, adjust)
    for note in publication.outcome?.notes ?? [] { rack.request.tell("note: " + note) }
    publication.outcome?.warnings.forEach(rack.request.warn)
    guard publication.outcome?.generation == nil else { return }
    throw CommandFailure(
      status: .findings,
      message: "the boot server has refused these nodes: "
        + publication.report.errors.sorted.map(\.message).abridged(),
      help:
        "run `\(imagegen: .publish, rack.fleet.name.value, "--to", rack.root, "--dry-run")` for the details")
  }

  /// Deploys to those that are up and lack their release.
  private nonisolated(nonsending) mutating func release(
    _ some: [RackMachine], _ deploy: RackInstallation.Rollout
  )
    async throws(CommandFailure)
  {
    let due: [RackMachine] = some.filter { board[$0.name].isUp && !board[$0.name].isDeployed }
    guard goesOn, !due.isEmpty else { return }
    rack.request.tell(
      "waiting for the end of the boot, and for a time server: \(due.map { "\($0.name)" }.abridged())")
    await each(due) { steps throws(Objection) in
      await HostInterruption.endingChildren { await steps.rack.shell.awaitBoot(of: steps.machine.node) }
    }
    guard goesOn else { return }
    let absent: [Name] = machines.filter { !board[$0.name].isUp && !$0.hasServed }.map(\.name)
    guard try await deploy(due.map(\.name), absent + rack.request.without.sorted()) else {
      return stop = "the rollout has failed"
    }
    for machine in due { board[machine.name].isDeployed = true }
    try rack.record.change { for machine in due { $0[machine.name]?.isDeployed = true } }
  }

  /// Ends this run's orders, takes back what the BMCs were told, and lets systems that are still whole start again.
  private func tidy(_ some: [RackMachine]) async throws(CommandFailure) {
    let left: [RackMachine] = some.filter { !board[$0.name].isUp }
    guard !left.isEmpty else { return }
    var failure: CommandFailure?
    do throws(CommandFailure) { try await restore(left) } catch { failure = error }
    await each(left.filter { board[$0.name].isOverridden }) { steps throws(Objection) in
      await steps.withdrawOverride()
    }
    for machine in left where failure != nil && board[machine.name].isPowerCut {
      rack.request.warn("\(machine.name) stays off, because it may still be armed")
    }
    guard let failure else {
      return await each(left.filter { board[$0.name].isPowerCut && !$0.isOff }) { await $0.restorePower() }
    }
    rack.request.warn(
      "pending installations of this run may remain until they expire; see `\(imagegen: .bootList, "--to", rack.root)`"
    )
    throw failure
  }

  private func restore(_ left: [RackMachine]) async throws(CommandFailure) {
    let root: any RootAccess = try await rack.request.openRoot()
    let nonces: [String] = left.compactMap { board[$0.name].nonce }
    if !nonces.isEmpty { try await root.withdraw(nonces) }
    let view: RootView = try await root.look(.reports)
    var whole: [String] = []
    for machine in left {
      let now: MachineView = MachineView(of: machine.node, in: view)
      board[machine.name].isClaimed = now.isWriting
      if machine.ranItsDisk, now.machine?.state == .discover, !now.isHalfWritten, !now.isWriting {
        whole.append(machine.node.identity)
      }
    }
    if !whole.isEmpty { _ = try await root.perform(.installed, on: whole) }
  }

  private func each(
    _ some: [RackMachine], _ step: @escaping @Sendable (MachineSteps) async throws(Objection) -> Void
  ) async {
    _ = await some.map { MachineSteps(machine: $0, rack: rack, watch: watch, board: board) }.sideBySide {
      steps in
      do throws(Objection) { try await step(steps) } catch {
        if !HostInterruption.isWanted { steps.board[steps.machine.name].failure = error }
      }
    }
  }
}

extension Rack {
  /// What is under way comes first, and then the voters of running clusters, each alone. Of the others, one goes ahead.
  ///
  /// - Parameter isProven: Whether a machine has been installed already.
  func waves(of machines: [RackMachine], isProven: Bool = false) -> [[RackMachine]] {
    let ordered: [RackMachine] =
      machines.filter(\.isUnderWay) + machines.filter { $0.work == .install } + machines.filter(\.isReplaced)
    let others: [RackMachine] = ordered.filter { !goesAlone($0) }
    let wiped: [RackMachine] = others.filter(\.isWiped)
    let next: [RackMachine] = Array(wiped.prefix(isProven ? request.atOnce.limit(of: nodes.count) : 1))
    return ([others.filter(\.isUnderWay)] + ordered.filter(goesAlone).map { [$0] } + [next]).filter {
      !$0.isEmpty
    }
  }
}
