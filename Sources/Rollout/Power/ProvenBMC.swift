public import Diagnostics
public import FleetModel
internal import RolloutPlanning
internal import SecretStore

/// A BMC that has proved to have its node's machine. Its calls block until the result has been read back.
public struct ProvenBMC: Sendable {
  @Indirect public private(set) var node: Node
  /// Its state at the time of the proof.
  public let found: PowerState
  private let system: any ManagedSystem
  private let patience: Patience

  /// - Parameter key: The confirmed key, which Redfish needs.
  init(_ login: BMCLogin, key: BMCKey?, patience: Patience) throws(BMCFailure) {
    let system: any ManagedSystem
    switch login.power.interface {
    case .ipmi: system = try IPMISystem(proving: login)
    case .redfish:
      guard let key else { throw BMCFailure(.key, "has no pinned key") }
      system = try RedfishSystem(
        proving: RedfishService(curl: Curl(login: login), key: key, patience: patience))
    }
    (self.system, self.patience, found) = (system, patience, try system.state())
    node = login.node
  }

  public func state() throws(BMCFailure) -> PowerState { try system.state() }

  /// Leaves a machine that is on as it is. The report has only warnings.
  public func switchOn(from device: BootDevice?) throws(BMCFailure) -> Report {
    guard try wait(for: [.on, .off]) == .on else { return try start(from: device) }
    return device.map {
      warning(
        "is on already, so it does not start from the \($0)", help: "use `\(imagegen: .powerReset)` for that")
    } ?? Report()
  }

  public func switchOff(isHard: Bool) throws(BMCFailure) {
    if !isHard { try wait(for: [.on, .off]) }
    try bring(to: .off, by: isHard ? .cut : .shutDown)
  }

  /// Throws if the BMC is known to be unable to boot the machine from the device. It changes nothing.
  fileprivate func checkBoot(from device: BootDevice) throws(BMCFailure) {
    try system.checkBoot(from: device)
  }

  /// Cuts the power, sets the boot device, and switches the machine on. The report has only warnings.
  ///
  /// Some BMCs refuse a boot device while the firmware runs. After a failure, a machine that was on is switched on again.
  func powerCycle(bootingFrom device: BootDevice?) throws(BMCFailure) -> Report {
    do throws(BMCFailure) {
      try switchOff(isHard: true)
      return try switchOn(from: device)
    } catch var failure {
      guard found != .off else { throw failure }
      do throws(BMCFailure) {
        _ = try switchOn(from: nil)
        failure.message += "; the machine is on"
      } catch {
        failure.message += "; the machine may be off now"
        failure.help += "; then run `\(imagegen: .powerOn, node.identity)`"
      }
      throw failure
    }
  }

  /// Keeps the BMC from sending the machine to this device at its next start. It switches nothing.
  public func withdrawBoot(from device: BootDevice) throws(BMCFailure) {
    guard try system.bootOverride()?.device == device else { return }
    do throws(BMCFailure) {
      try patience.whileBusy { () throws(BMCFailure) in try system.overrideBoot(nil) }
    } catch {
      guard error.cause == .unsupported else { throw error }
    }
    if try system.bootOverride()?.device == .network { _ = try overrideBoot(.disk) }
  }

  /// Starts a machine that is off. The start follows at once, because IPMI forgets the device after a minute.
  private func start(from device: BootDevice?) throws(BMCFailure) -> Report {
    var isLasting = false
    do throws(BMCFailure) {
      if let device { isLasting = try overrideBoot(device).isLasting }
      try bring(to: .on, by: .on)
    } catch var failure {
      if let device, (try? withdrawBoot(from: device)) == nil {
        failure.message += "; the machine's next start may be from the \(device)"
      }
      throw failure
    }
    guard isLasting, device == .network else { return Report() }
    return warning(
      "starts from the network every time: its BMC does not keep to \"once\"",
      help: "to end that, run `\(imagegen: .powerReset, node.identity, "--boot", "disk")`")
  }

  private func overrideBoot(_ device: BootDevice) throws(BMCFailure) -> BootOverride {
    var failure = BMCFailure(
      .other, "accepts the \(device) as boot device, but does not set it for the profile's firmware")
    do throws(BMCFailure) {
      try patience.whileBusy { () throws(BMCFailure) in try system.overrideBoot(device) }
    } catch {
      // Some set it, and do not answer in time.
      guard error.cause == .silent else { throw error }
      failure = error
    }
    let set: BootOverride? = try Patience(seconds: min(patience.seconds, 10)).poll {
      () throws(BMCFailure) -> BootOverride? in
      try system.bootOverride().flatMap { $0.device == device && !$0.hasWrongFirmware ? $0 : nil }
    }
    guard let set else { throw failure }
    return set
  }

  /// Resets a machine that is on, and switches one on that is off.
  func reset() throws(BMCFailure) {
    guard try wait(for: [.on, .off]) == .on else { return try bring(to: .on, by: .on) }
    do throws(BMCFailure) {
      try patience.whileBusy { () throws(BMCFailure) in try system.send(.reset) }
    } catch {
      guard error.cause != .silent else {
        throw BMCFailure(
          .silent, "may or may not have reset the machine, as it \(error.message)",
          help: "see on the machine's console whether it has restarted, before you reset it again")
      }
      guard error.cause == .unsupported else { throw error }
      _ = try powerCycle(bootingFrom: nil)
      return
    }
    try wait(for: [.on])
  }

  private func bring(to goal: PowerState, by signal: PowerSignal) throws(BMCFailure) {
    var loss: BMCFailure?
    try patience.whileBusy { () throws(BMCFailure) in
      guard try system.state() != goal else { return }
      // If the answer is lost, the state tells.
      do throws(BMCFailure) { try system.send(signal) } catch {
        guard error.cause == .silent else { throw error }
        loss = error
      }
    }
    let cutting: String =
      "wait longer, or cut its power with `\(imagegen: .powerOff, node.identity, "--hard")`"
    do throws(BMCFailure) { try wait(for: [goal], help: signal == .shutDown ? cutting : nil) } catch {
      throw loss ?? error
    }
  }

  /// A BMC that shares the machine's network port is silent for a moment when the power changes.
  @discardableResult
  private func wait(for goals: [PowerState], help: String? = nil) throws(BMCFailure) -> PowerState {
    var last: Result<PowerState, BMCFailure> = .success(found)
    let reached: PowerState? = try patience.poll { () throws(BMCFailure) -> PowerState? in
      last = Result { () throws(BMCFailure) -> PowerState in try system.state() }
      if case .failure(let failure) = last, failure.cause == .silent { return nil }
      let state: PowerState = try last.get()
      return goals.contains(state) ? state : nil
    }
    if let reached { return reached }
    let state: String = try last.get().rawValue
    var failure: BMCFailure = BMCFailure(
      .other, "reports that the machine is still \(state) after \(patience.seconds) s")
    failure.help = help ?? failure.help
    throw failure
  }

  private func warning(_ message: String, help: String) -> Report {
    let name: String = node.name.value.description
    return Report(Diagnostic(PowerRules.boot, "\(name) \(message)", at: nil, help: help, node: name))
  }
}

extension [ProvenBMC] {
  /// Returns an error for each machine that its BMC cannot boot from the device. It changes nothing.
  public func checkBoot(from device: BootDevice) async -> Report {
    let results = await askingEach { machine throws(BMCFailure) in try machine.checkBoot(from: device) }
    var report = Report()
    for case (let machine, .failure(let failure)) in zip(self, results) {
      report.add(failure.finding(about: machine.node))
    }
    return report
  }
}
