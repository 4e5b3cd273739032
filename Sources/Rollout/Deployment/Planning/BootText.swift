internal import Diagnostics
internal import Encodings
internal import NodeConnections

/// What a plan says of the reboot of a NixOS node, and of its way back.
extension DeploymentStep {
  /// Parts of the next system that wait for a reboot, which this rollout does not do.
  var dueBootChanges: [String] { isTrialBoot || mayReboot ? [] : system?.bootChanges ?? [] }

  var bootCells: [String] {
    let mounts: [String] = system?.mounts ?? []
    return
      (mounts.isEmpty ? [] : ["changes the mounts \(RolloutTalk.printable(mounts.joined(separator: ", ")))"])
      + rebootCells
      + (system?.hasLockedDisks == true ? ["if it has to reboot, its disks may need their passphrase"] : [])
  }

  private var rebootCells: [String] {
    guard let system, isTrialBoot else {
      if mayReboot { return node.system.isWholeSystem ? ["a failure needs the console"] : [] }
      return dueBootChanges.isEmpty ? [] : ["reboot due for \(dueBootChanges.joined(separator: ", "))"]
    }
    let reasons = system.inhibitors + system.bootChanges.map { "new \($0)" }
    let why = reasons.isEmpty ? "" : " (\(RolloutTalk.printable(reasons.abridged())))"
    guard system.bootsOnce else {
      return ["reboots into it" + why, "its boot loader cannot boot once, so a failure needs the console"]
    }
    return ["reboots, and boots it once" + why]
      + (system.countsDown ? [] : ["needs a reset if it is not reached"])
  }

  var bootValue: JSONValue? {
    system.map {
      .object([
        "trial": .bool(isTrialBoot), "once": .bool($0.bootsOnce), "countdown": .bool($0.countsDown),
        "inhibitors": .strings($0.inhibitors), "changes": .strings($0.bootChanges),
        "mounts": .strings($0.mounts), "encrypted": .bool($0.hasLockedDisks),
      ])
    }
  }
}
