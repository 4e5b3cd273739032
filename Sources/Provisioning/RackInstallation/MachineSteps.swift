internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import MachineInstallation
internal import NetbootEmission
internal import Power

/// The steps of one machine, from off to a login on its new system.
struct MachineSteps: Sendable {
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
    if !waits {
      try await cutPower()
      try await bootFromNetwork(stage: machine.isOff ? "on" : "reset")
    }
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
        "\(RackMachine.Occupation.marked.text), which did not come from this PXE directory",
        rack.choice(for: node))
    }
    board[name].stage = "fits"
  }

  /// Boots it with its order, or takes up what an earlier run has left.
  ///
  /// - Parameter since: The time from which its reports belong to this order.
  func install(since: Int) async throws(Objection) {
    if machine.work != .finish {
      let view: MachineView = try await look()
      // Without a BMC, the boot image restarts by itself when it is armed.
      if machine.bmc != nil, machine.isWiped || machine.isOff {
        try await bootFromNetwork(stage: machine.isWiped ? "reset" : "on")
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
      try bmc.withdrawBoot(from: .network)
    }) {
      request.warn("\(name) may boot from the network once more, as its BMC \(failure.message)")
    }
  }

  /// Switches the machine off, so that it cannot restart by itself while it is armed and gets its boot device.
  func cutPower() async throws(Objection) {
    guard machine.bmc != nil else { return }
    board[name].isPowerCut = true
    try await withBMC { bmc throws(BMCFailure) in try bmc.switchOff(isHard: true) }
  }

  /// Switches a machine on again after a failure, without a boot device.
  func restorePower() async {
    do throws(Objection) {
      try await withBMC { bmc throws(BMCFailure) in _ = try bmc.switchOn(from: nil) }
      board[name].isPowerCut = false
    } catch {
      request.warn("\(name) may be off, as it \(error.text); run `\(imagegen: .powerOn, node.identity)`")
    }
  }

  private func bootFromNetwork(stage: String) async throws(Objection) {
    guard machine.bmc != nil else {
      return request.warn("\(name): has no `power`; boot it from the network now")
    }
    try remember { $0.switchedAt = HostClock.secondsSince1970 }
    board[name].isOverridden = true
    try await withBMC { bmc throws(BMCFailure) in _ = try bmc.switchOn(from: .network) }
    board[name].isPowerCut = false
    board[name].stage = stage
  }

  private func withBMC(_ work: @escaping @Sendable (ProvenBMC) throws(BMCFailure) -> Void)
    async throws(Objection)
  {
    guard case .failure(let failure) = await machine.bmc?.aside(work) else { return }
    throw Objection("has a BMC that \(failure.message)", failure.finding(about: node).help ?? Self.again)
  }

  /// - Parameter start: A failure from before that time is tried again by the machine itself.
  private func follow(since: Int, from start: Int) async throws(Objection) {
    var (heard, isAttended): (Int, Bool) = (start, false)
    var loginFailure: Objection?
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
          loginFailure = try await attend(key: key)
          isAttended = loginFailure == nil
          if isAttended { heard = try await look().now }
        }
      }
      let last: String = "its last stage is `\(board[name].stage ?? "claimed")`"
      let hasOrder = view.order != nil || view.isWriting
      if let loginFailure, !hasOrder || view.now - heard > request.bootPatience {
        throw Objection(
          "has booted to install, but over ssh it \(loginFailure.text)",
          "check the node's address and `access`, and that this host reaches it; then " + Self.again)
      }
      guard hasOrder else {
        throw Objection(
          "has not started its pending installation, which has expired or was cancelled; " + last,
          "look at its console; if it needs more time, add a longer --expires")
      }
      guard view.now - heard <= (seen == nil ? bootPatience : request.patience) else {
        throw Objection(
          "has been silent for \(view.now - heard) s; " + last,
          "look at its console; " + (view.isWriting ? "if it hangs, \(reset); then " : "then ") + Self.again)
      }
    }
  }

  private func attend(key: String) async throws(Objection) -> Objection? {
    try await HostInterruption.endingChildren { () async -> Result<Objection?, Objection> in
      do throws(Objection) {
        return .success(try await rack.shell.attend(node, key: key) { board[name].stage = $0 })
      } catch {
        return .failure(error)
      }
    }.get()
  }

  private func awaitLogin() async throws(Objection) {
    let isLocked: Bool = node.hasDiskPassphrase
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
        "does not match its profile: \(view.seen?.reason ?? "it gives no reason")",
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
