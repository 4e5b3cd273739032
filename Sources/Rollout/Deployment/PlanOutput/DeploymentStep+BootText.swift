internal import FleetAccess
internal import Diagnostics
internal import Encodings
internal import NodeConnections

/// What a plan says of the reboot of a NixOS node, and of its way back.
extension DeploymentStep {
  /// Parts of the next system that wait for a reboot, which this rollout does not do.
  var pendingBootChanges: [String] { isTrialBoot || mayReboot ? [] : systemPreview?.bootChanges ?? [] }

  var bootNotes: [String] {
    let mounts: [String] = systemPreview?.mounts ?? []
    return
      (mounts.isEmpty ? [] : ["changes the mounts \(terminalSafe(mounts.joined(separator: ", ")))"])
      + rebootNotes
      + (systemPreview?.hasLockedDisks == true
        ? ["if it has to reboot, its disks may need their passphrase"] : [])
  }

  private var rebootNotes: [String] {
    guard let systemPreview, isTrialBoot else {
      if mayReboot { return node.system.isWholeSystem ? ["a failure needs the console"] : [] }
      return pendingBootChanges.isEmpty
        ? [] : ["reboot due for \(pendingBootChanges.joined(separator: ", "))"]
    }
    let reasons = systemPreview.inhibitors + systemPreview.bootChanges.map { "new \($0)" }
    let why = reasons.isEmpty ? "" : " (\(terminalSafe(reasons.abridged())))"
    guard systemPreview.bootsOnce else {
      return ["reboots into it" + why, "its boot loader cannot boot once, so a failure needs the console"]
    }
    return ["reboots, and boots it once" + why]
      + (systemPreview.countsDown ? [] : ["needs a reset if it is not reached"])
  }

  var bootJSON: JSONValue? {
    systemPreview.map {
      .object([
        "trial": .bool(isTrialBoot), "once": .bool($0.bootsOnce), "countdown": .bool($0.countsDown),
        "inhibitors": .strings($0.inhibitors), "changes": .strings($0.bootChanges),
        "mounts": .strings($0.mounts), "encrypted": .bool($0.hasLockedDisks),
      ])
    }
  }
}
