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
    guard try wait(for: [.on, .off]) == .on else {
      return try booting(from: device) { () throws(BMCFailure) in try bring(to: .on, by: .on) }
    }
    return device.map {
      warning(
        "is on already, so it does not start from the \($0)", help: "use `\(imagegen: .powerReset)` for that")
    } ?? Report()
  }

  public func switchOff(isHard: Bool) throws(BMCFailure) {
    if !isHard { try wait(for: [.on, .off]) }
    try bring(to: .off, by: isHard ? .cut : .shutDown)
  }

  /// Switches a machine on, or resets one that is on. The report has only warnings.
  ///
  /// - Parameters:
  ///   - isHard: Whether its power is cut first.
  ///   - mayReset: Is asked at the last moment, as a busy BMC takes minutes.
  @discardableResult
  public func start(from device: BootDevice?, isHard: Bool = false, mayReset: () -> Bool = { true })
    throws(BMCFailure) -> Report
  {
    if isHard { try bring(to: .off, by: .cut) }
    let isOn: Bool = try wait(for: [.on, .off]) == .on
    return try booting(from: device) { () throws(BMCFailure) in
      if isOn { try reset(if: mayReset) } else { try bring(to: .on, by: .on) }
    }
  }

  /// Keeps the BMC from sending the machine to the network at its next start. It switches nothing.
  public func withdrawNetworkBoot() throws(BMCFailure) {
    guard try system.bootOverride()?.device == .network else { return }
    do throws(BMCFailure) {
      try patience.whileBusy { () throws(BMCFailure) in try system.overrideBoot(nil) }
    } catch {
      guard error.cause == .unsupported else { throw error }
    }
    if try system.bootOverride()?.device == .network { _ = try overrideBoot(.disk) }
  }

  /// The start follows at once, because IPMI forgets the device after a minute.
  private func booting(from device: BootDevice?, _ start: () throws(BMCFailure) -> Void) throws(BMCFailure)
    -> Report
  {
    var isLasting: Bool = false
    if let device { isLasting = try overrideBoot(device).isLasting }
    do throws(BMCFailure) { try start() } catch {
      var failure: BMCFailure = error
      // After a lost answer, the machine may be on its way.
      if device == .network, error.isSilent || (try? withdrawNetworkBoot()) == nil {
        failure.message += "; the machine's next start may be from the network"
      }
      throw failure
    }
    guard isLasting, device == .network else { return Report() }
    return warning(
      "starts from the network every time: its BMC does not keep to \"once\"",
      help: "to end that, run `\(imagegen: .powerReset, node.identity, "--boot", "disk")`")
  }

  private func overrideBoot(_ device: BootDevice) throws(BMCFailure) -> BootOverride {
    var failure: BMCFailure = BMCFailure(.other, "accepts the \(device) as boot device, but does not set it")
    do throws(BMCFailure) {
      try patience.whileBusy { () throws(BMCFailure) in try system.overrideBoot(device) }
    } catch {
      // Some set it, and do not answer in time.
      guard error.cause == .silent else { throw error }
      failure = error
    }
    let set: BootOverride? = try Patience(seconds: min(patience.seconds, 10)).poll {
      () throws(BMCFailure) -> BootOverride? in
      try system.bootOverride().flatMap { $0.device == device ? $0 : nil }
    }
    guard let set else { throw failure }
    return set
  }

  private func reset(if isWanted: () -> Bool) throws(BMCFailure) {
    do throws(BMCFailure) {
      try patience.whileBusy { () throws(BMCFailure) in if isWanted() { try system.send(.reset) } }
    } catch {
      guard error.cause != .silent else {
        throw BMCFailure(
          .silent, "may or may not have reset the machine, as it \(error.message)",
          help: "see on the machine's console whether it has restarted, before you reset it again")
      }
      guard error.cause == .unsupported else { throw error }
      try bring(to: .off, by: .cut)
      return try bring(to: .on, by: .on)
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
