internal import Deployment
internal import Diagnostics
internal import FleetModel
internal import Host
internal import MachineInstallation
internal import NetbootEmission
internal import Power
private import Synchronization

/// The steps of one machine, from off to a login on its new system.
struct MachineSteps: Sendable {
  private final class Flag: Sendable { let value: Atomic<Bool> = Atomic(false) }

  let machine: RackMachine
  let rack: Rack
  let watch: RootWatch
  let board: RackBoard

  static let again: String = "run the same command again"
  static let overtaken: Objection = Objection("has changed its state since the plan was shown", again)
  private static let interruption: Objection = Objection(
    "was not finished, as imagegen was interrupted", again)
  private var node: Node { machine.node }
  private var name: Name { machine.name }
  private var request: RackRequest { rack.request }
  private var bootPatience: Int { machine.bmc == nil ? request.patience : request.bootPatience }
  private var reset: String {
    machine.bmc == nil
      ? "boot it from the network"
      : "run `\(imagegen: .powerReset, node.identity, "--boot", "network", "--from", rack.root)`"
  }

  /// Boots it without an order. Its report shows that it matches its profile, and that this BMC switches it.
  func examine() async throws(Objection) {
    var view: MachineView = try await look()
    guard view.order == nil, !view.isWriting, view.machine?.state == .discover else {
      throw Self.overtaken
    }
    // Nobody is sent to a machine that waits with this profile already.
    let waits: Bool =
      machine.bmc == nil && machine.found.waitsInImage(showing: machine.shownKey)
      && machine.found.machine == view.machine && view.seen?.fits == true
    let since: Int = view.horizon
    if !waits { try await start(saying: machine.isOff ? "on" : "reset") }
    var isTold: Bool = false
    while !waits, view.seen?.time ?? 0 < since || view.seen?.stage != nil {
      guard view.now - since <= bootPatience else {
        throw Objection(
          "has not reported from the boot image in \(bootPatience) s",
          "look at its console, check its cable and `mac`, and that `imagegen boot reports` runs on the boot server; then "
            + Self.again)
      }
      if view.now - since > 300, !isTold {
        isTold = true
        request.tell(
          "note: \(name) has not reported yet; check that `imagegen boot reports` runs on the boot server")
      }
      view = try await look()
    }
    try remember { $0.switchedAt = nil }
    try requireFit(view)
    guard !view.isMarked || machine.losesSystem || request.isAgain && rack.groups(of: name).isEmpty else {
      throw Objection(
        "\(RackMachine.Occupation.marked.text), which this root has not made", rack.choice(for: node))
    }
    board[name].stage = "fits"
  }

  /// Boots it with its order, or takes up what an earlier run has left.
  ///
  /// - Parameter since: The time from which its reports belong to this order.
  func install(since: Int) async throws(Objection) {
    if machine.work != .finish {
      let view: MachineView = try await look()
      if machine.isWiped {
        await restart(since: since, view)
      } else if machine.isOff {
        try await start(saying: "on")
      }
      try await follow(since: machine.isWiped || machine.isOff ? since : 0, from: view.now)
    }
    board[name].stage = "installed"
    await withdrawOverride()
    if machine.isWiped || machine.work == .follow || machine.condition?.isKnown != true {
      try await awaitLogin()
    }
    (board[name].stage, board[name].isUp) = ("ssh", true)
  }

  /// Some BMCs keep "once" for ever.
  func withdrawOverride() async {
    board[name].isOverridden = false
    if case .failure(let failure) = await machine.bmc?.aside({ bmc throws(BMCFailure) in
      try bmc.withdrawNetworkBoot()
    }) {
      request.warn("\(name) may boot from the network once more, as its BMC \(failure.message)")
    }
  }

  /// The boot image restarts by itself when it is armed, and may be faster than the BMC. It is then left alone.
  private func restart(since: Int, _ view: MachineView) async {
    guard machine.bmc != nil, view.awaitsArmedBoot(since: since) else { return }
    let isAhead: Flag = Flag()
    let watcher: Task<Void, Never> = Task {
      while !Task.isCancelled, (try? await look())?.awaitsArmedBoot(since: since) == true {}
      isAhead.value.store(true, ordering: .relaxed)
    }
    defer { watcher.cancel() }
    let mayReset: @Sendable () -> Bool = { !isAhead.value.load(ordering: .relaxed) }
    do throws(Objection) {
      try await start(saying: "reset", mayReset: mayReset)
      // If it has left just before the reset, a fast firmware has spent the override. The root knows that a second later.
      _ = try await look()
      let later: MachineView = try await look()
      if later.awaitsArmedBoot(since: since), later.seen?.leftAt != nil {
        try await start(saying: "reset", mayReset: mayReset)
      }
    } catch {
      guard !HostInterruption.isWanted else { return }
      // Its own restart may have spent the override before that was read back. Its next report tells.
      request.warn("\(name) \(error.text); waiting for the boot image to restart by itself")
    }
  }

  private func start(saying stage: String, mayReset: @escaping @Sendable () -> Bool = { true })
    async throws(Objection)
  {
    guard let bmc = machine.bmc else {
      return request.warn("\(name): has no `power`; boot it from the network now")
    }
    try remember { $0.switchedAt = HostClock.secondsSince1970 }
    board[name].isOverridden = true
    if case .failure(let failure) = await bmc.aside({ bmc throws(BMCFailure) in
      try bmc.start(from: .network, mayReset: mayReset)
    }) {
      throw Objection("has a BMC that \(failure.message)", failure.finding(about: node).help ?? Self.again)
    }
    board[name].stage = stage
  }

  /// - Parameter start: A failure from before that time is tried again by the machine itself.
  private func follow(since: Int, from start: Int) async throws(Objection) {
    var (heard, isAttended): (Int, Bool) = (start, false)
    while true {
      let view: MachineView = try await look()
      let seen: Sighting? = view.seen.flatMap { $0.time >= since ? $0 : nil }
      if let key = seen?.hostKey, key != rack.record[node]?.key { try remember { $0.key = key } }
      if view.machine?.state == .installed, view.installation != machine.found.installation { return }
      if let seen {
        try requireFit(view)
        heard = max(heard, seen.time)
        if [.failed, .expired].contains(seen.installStage), machine.isWiped || seen.time >= start {
          throw Objection(
            "has stopped its installation: \(seen.stage ?? "")", "correct that, then " + Self.again)
        }
        if let stage = seen.installStage, stage != .installed { board[name].stage = stage.rawValue }
        if !isAttended, node.target.isNixOS || seen.installStage == .waiting, let key = seen.hostKey {
          isAttended = try await attend(key: key)
          if isAttended { heard = try await look().now }
        }
      }
      let last: String = "its last stage is `\(board[name].stage ?? "claimed")`"
      guard view.order != nil || view.isWriting else {
        throw Objection(
          "has not claimed its order, which has expired or was ended; " + last,
          "look at its console; if it needs more time, add a longer --expires")
      }
      guard view.now - heard <= (seen == nil ? bootPatience : request.patience) else {
        throw Objection(
          "has been silent for \(view.now - heard) s; " + last,
          "look at its console; " + (view.isWriting ? "if it hangs, \(reset); then " : "then ") + Self.again)
      }
    }
  }

  private func attend(key: String) async throws(Objection) -> Bool {
    try await HostInterruption.endingChildren { () async -> Result<Bool, Objection> in
      do throws(Objection) {
        return .success(try await rack.shell.attend(node, key: key) { board[name].stage = $0 })
      } catch {
        return .failure(error)
      }
    }.get()
  }

  private func awaitLogin() async throws(Objection) {
    let isLocked: Bool = node.disk?.passphrases.isEmpty == false
    if isLocked { request.tell("\(name): restarts; type its disk's passphrase at its console") }
    guard machine.work != .finish || !machine.isOff else {
      throw Objection(
        "is installed, but off", "run `\(imagegen: .powerOn, node.identity)`, then " + Self.again)
    }
    let end: Int = HostClock.milliseconds + 1000 * (isLocked ? request.patience : request.bootPatience)
    let key: String? = rack.record[node]?.key ?? machine.found.seen?.hostKey
    var pause: Int = 3
    while let obstacle = await rack.shell.obstacle(toLoginOn: node, key: key) {
      guard !HostInterruption.isWanted else { throw Self.interruption }
      guard HostClock.milliseconds < end else {
        try remember { $0.hasFailed = true }
        throw Objection(
          "is installed, but \(obstacle)",
          "look at its console, and restart it if it is still in an installer; then " + Self.again)
      }
      // The boot image restarts only if nobody is logged in at one of its rounds, which are ten seconds apart.
      for _ in 0..<pause where !HostInterruption.isWanted { try? await Task.sleep(for: .seconds(1)) }
      pause = min(pause + 2, 15)
    }
  }

  private func requireFit(_ view: MachineView) throws(Objection) {
    guard view.seen?.fits == true else {
      throw Objection(
        "does not fit its profile: \(view.seen?.reason ?? "it gives no reason")",
        "correct the profile or the machine, then " + Self.again)
    }
    if let booted = view.seen?.firmware, let objection = node.objection(toFirmware: [booted]) {
      throw objection
    }
  }

  private func look() async throws(Objection) -> MachineView {
    let view: MachineView
    do throws(CommandFailure) { view = MachineView(of: node, in: try await watch.next()) } catch {
      throw Objection("cannot be followed: \(error.message)", Self.again)
    }
    guard !HostInterruption.isWanted else { throw Self.interruption }
    return view
  }

  private func remember(_ edit: @Sendable (inout RackRecord.Entry) -> Void) throws(Objection) {
    do throws(CommandFailure) { try rack.record.change { edit(&$0[name, default: machine.nextEntry]) } } catch
    {
      throw Objection("cannot be recorded: \(error.message)", "correct that, then " + Self.again)
    }
  }
}

extension Rack {
  /// The help for a machine that counts as installed although the root does not know it so.
  func choice(for node: Node) -> String {
    "to wipe it, run `\(imagegen: .install, node.identity, "--from", root, "--again")`; "
      + "to leave it alone, add --without \(node.name.value)"
  }
}
