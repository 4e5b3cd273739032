public import Diagnostics

/// What an operator asks of machines.
public enum PowerChange: Sendable {
  case on(from: BootDevice?)
  case off(isHard: Bool)
  case reset
  case powerCycle(from: BootDevice?)

  public var goal: PowerState { if case .off = self { .off } else { .on } }

  /// Whether it stops what a machine runs.
  public var interrupts: Bool { if case .on = self { false } else { true } }

  public var device: BootDevice? {
    switch self {
    case .on(let device), .powerCycle(let device): device
    case .off, .reset: nil
    }
  }

  /// For a plan; `nil` if a machine in that state stays as it is.
  public func step(from state: PowerState) -> String? {
    let verb: String? =
      switch (self, state) {
      case (.on, .on), (.off, .off): nil
      case (.on, _), (.reset, .off), (.powerCycle, .off): "switch on"
      case (.off(let isHard), _): isHard ? "cut the power" : "shut down"
      case (.reset, _): "reset"
      case (.powerCycle, _): "cut the power, switch on"
      }
    return verb.map { $0 + (device.map { ", boot from the \($0)" } ?? "") }
  }

  /// Does no more than the plan has shown: a machine that has been switched on since is not stopped. The report has only
  /// warnings.
  public func carryOut(on machine: ProvenBMC) throws(BMCFailure) -> Report {
    if interrupts, machine.found == .off, try machine.state() != .off {
      throw BMCFailure(
        .other, "reports that the machine has been switched on since the plan", help: "run the command again")
    }
    switch self {
    case .on(let device): return try machine.switchOn(from: device)
    case .powerCycle(let device): return try machine.powerCycle(bootingFrom: device)
    case .reset:
      try machine.reset()
      return Report()
    case .off(let isHard):
      try machine.switchOff(isHard: isHard)
      return Report()
    }
  }
}
