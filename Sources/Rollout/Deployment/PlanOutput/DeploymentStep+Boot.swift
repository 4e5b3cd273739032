internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

extension DeploymentStep {
  /// The parts of the next NixOS system that need a reboot, if this step does not reboot.
  var pendingBootChanges: [String] { isTrialBoot || mayReboot ? [] : systemPreview?.bootChanges ?? [] }

  /// The path to which the node copies its ssh host key before the switch. A user's own flake manages its keys itself.
  var hostKeyDestination: String? {
    node.profile.ownConfiguration == nil ? systemPreview?.hostKeyDestination : nil
  }

  /// The remarks in the plan on a NixOS node's mounts, its reboot and its encrypted disks.
  var bootNotes: [String] {
    var notes: [String] = []
    if let mounts = systemPreview?.mounts, !mounts.isEmpty {
      notes.append("changes the mounts \(terminalSafe(mounts.joined(separator: ", ")))")
    }
    notes += rebootNotes
    if systemPreview?.hasLockedDisks == true {
      notes.append("if it has to reboot, its disks may need their passphrase")
    }
    return notes
  }

  /// The remarks on why a NixOS node reboots or needs to, and on how it recovers from a failed boot.
  private var rebootNotes: [String] {
    guard let systemPreview, isTrialBoot else {
      if mayReboot { return node.system.isWholeSystem ? ["a failure needs the console"] : [] }
      return pendingBootChanges.isEmpty
        ? [] : ["reboot due for \(pendingBootChanges.joined(separator: ", "))"]
    }
    let reasons = systemPreview.inhibitors + systemPreview.bootChanges.map { "new \($0)" }
    let reasonSuffix = reasons.isEmpty ? "" : " (\(terminalSafe(reasons.abridged())))"
    guard systemPreview.bootsOnce else {
      return [
        "reboots into it" + reasonSuffix, "its boot loader cannot boot once, so a failure needs the console",
      ]
    }
    return ["reboots, and boots it once" + reasonSuffix]
      + (systemPreview.countsDown ? [] : ["needs a reset if it is not reached"])
  }

  /// The `boot` object of the JSON plan, or `nil` if the step has no dry run of a NixOS system.
  var bootJSON: JSONValue? {
    systemPreview.map { preview in
      .object([
        "trial": .bool(isTrialBoot), "once": .bool(preview.bootsOnce), "countdown": .bool(preview.countsDown),
        "inhibitors": .strings(preview.inhibitors), "changes": .strings(preview.bootChanges),
        "mounts": .strings(preview.mounts), "encrypted": .bool(preview.hasLockedDisks),
      ])
    }
  }
}
