internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Checks that each NixOS node can make its next system the boot default, and can import its ZFS pools with it.
struct NextBootCheck {
  let plan: DeploymentPlan
  let suggestions: CommandSuggestions

  var report: Report {
    plan.orderedSteps.reduce(into: Report()) { report, step in
      report.merge(hostIDFindings(of: step))
      report.merge(efiPartitionFindings(of: step))
      report.merge(bootDiskFindings(of: step))
    }
  }

  /// Reports a new host ID on a node with ZFS. With `--skip`, it is only a warning.
  private func hostIDFindings(of step: DeploymentStep) -> Report {
    guard let change = step.systemPreview?.hostIDChange else { return Report() }
    let oldID = change.currentID.map(terminalSafe) ?? "one that cannot be read"
    let newID = change.nextID.map(terminalSafe) ?? "none"
    let consequence =
      change.isZFSConfirmed
      ? "and ZFS would then refuse its pools at the next boot"
      : "and may use ZFS: `zpool list` fails there"
    let rule = ActivationRules.newHostID
    let isSkipped = plan.options.skippedRules.contains(rule.code.description)
    let forceHelp =
      "to change the ID, first deploy the kernel argument zfs_force=1, then run "
      + "`\(suggestions.retry) --skip \(rule.code)`"
    return step.node.finding(
      rule, message: "would change its host ID from \(oldID) to \(newID), \(consequence)",
      help: isSkipped
        ? "boot it once with the kernel argument zfs_force=1"
        : "\(helpToKeep(change.currentID, in: step)); \(forceHelp)",
      severity: isSkipped ? .warning : nil)
  }

  private func helpToKeep(_ hostID: String?, in step: DeploymentStep) -> String {
    guard step.rollbackTarget == nil else { return "deploy the old profiles with the current ID instead" }
    guard let hostID = hostID.map(terminalSafe) else {
      return "restore /etc/hostid on the node; `zdb -C` there prints the ID of its pools in decimal"
    }
    return step.node.profile.ownConfiguration == nil
      ? "add `host-id: \"\(hostID)\"` to the profile of \(step.node.name)"
      : "set `networking.hostId = \"\(hostID)\";` in its configuration"
  }

  /// Reports an ESP that is not mounted. Every confirmation updates the boot loader, even if the system stays.
  private func efiPartitionFindings(of step: DeploymentStep) -> Report {
    let partitions = step.changesSystem ? step.systemPreview?.efiPartitions : step.answer?.efiPartitions
    guard step.needsSwitch, let partitions, !partitions.missing.isEmpty else { return Report() }
    let missingPaths = partitions.missing.map(terminalSafe)
    let mountCommand = suggestions.command(
      running: "systemctl start " + missingPaths.joined(separator: " "), on: step.node.name.description)
    var help = "connect or replace the disk, then run `\(mountCommand)`"
    // The systems that a node keeps for a rollback cannot be changed.
    if !partitions.available.isEmpty, step.rollbackTarget == nil {
      help += "; to go on without it, " + helpToUseOnly(partitions.available, on: step.node)
    }
    return step.node.finding(
      ActivationRules.missingBootDisk,
      message:
        "has not mounted the ESP at \(missingPaths.abridged()), so NixOS cannot update its boot loader",
      help: help)
  }

  /// Reports a missing disk on which the new system installs GRUB for BIOS.
  private func bootDiskFindings(of step: DeploymentStep) -> Report {
    guard step.changesSystem, let disks = step.systemPreview?.bootDisks, !disks.missing.isEmpty else {
      return Report()
    }
    var help = "connect the disk, or replace it and put the new one into the profile"
    if !disks.available.isEmpty, step.rollbackTarget == nil {
      let list = disks.available.map { "\"\(terminalSafe($0))\"" }.joined(separator: " ")
      help +=
        "; to go on without it, deploy a module with `boot.loader.grub.devices = lib.mkForce [ \(list) ];`"
    }
    return step.node.finding(
      ActivationRules.missingBootDisk,
      message:
        "lacks the disk \(disks.missing.map(terminalSafe).abridged()), so NixOS cannot install GRUB there",
      help: help)
  }

  private func helpToUseOnly(_ mountPoints: [String], on node: FleetNode) -> String {
    guard node.profile.disk != nil else {
      return "take it out of `boot.loader.grub.mirroredBoots`, and deploy"
    }
    let entries = mountPoints.map { "{ path = \"\(terminalSafe($0))\"; devices = [ \"nodev\" ]; }" }
    let setting = "boot.loader.grub.mirroredBoots = lib.mkForce [ \(entries.joined(separator: " ")) ];"
    return "deploy a module in `nix` with `\(setting)`"
  }
}
