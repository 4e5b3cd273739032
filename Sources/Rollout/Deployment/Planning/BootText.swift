internal import Encodings
internal import NodeConnections

/// What a plan says of the reboot of a NixOS node, and of its way back.
extension DeploymentStep {
  var bootCells: [String] {
    guard let system, isTrialBoot else {
      if mayReboot { return node.system.isWholeSystem ? ["a failure needs the console"] : [] }
      let parts = system?.bootChanges ?? []
      return parts.isEmpty ? [] : ["reboot due for \(parts.joined(separator: ", "))"]
    }
    let reasons = system.inhibitors + system.bootChanges.map { "new \($0)" }
    let why = reasons.isEmpty ? "" : " (\(RolloutTalk.printable(PlanCheck.some(reasons))))"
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
      ])
    }
  }
}
