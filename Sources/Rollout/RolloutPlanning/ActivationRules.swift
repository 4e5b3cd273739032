public import Diagnostics

/// What is said of activating and booting a system, and of its units.
public enum ActivationRules {
  /// A switch that NixOS refuses.
  public static let inhibited = Rule(
    "RO060", "switch-needs-reboot",
    finds: "A NixOS system that cannot replace the running one without a reboot.",
    why: """
      NixOS refuses to switch when a switch inhibitor or the init interface changes. imagegen also refuses for another \
      NixOS release, as systems before 26.05 do not name their inhibitors.
      """,
    example: "imagegen deploy shop --yes  # from 25.11 to 26.05",
    instead: "imagegen deploy shop --yes --reboot needed")

  /// A node that runs one system, and should boot another.
  public static let otherSystem = Rule(
    "RO061", "other-system-booted",
    finds: "A node that runs another system than its boot default.",
    why: """
      The boot loader has started another generation, or an operator has run `nixos-rebuild test` or `boot`. The node \
      then lacks an update, or changes with its next reboot.
      """,
    example: "bootctl set-default nixos-generation-41.conf", instead: "bootctl set-default ''")

  /// A dry run without an answer.
  public static let dryRun = Rule(
    "RO062", "dry-activation-failed", .warning,
    finds: "A NixOS system whose `switch-to-configuration dry-activate` fails.",
    why: "The plan cannot list what restarts, and the switch is likely to fail for the same reason.",
    example: "system.preSwitchChecks.space = \"false\";", instead: "remove what the check complains of")

  /// An `existing-unit` that does not exist.
  public static let missingUnit = Rule(
    "RO063", "existing-unit-missing",
    finds: "An `existing-unit` that the node's system does not have.",
    why: "A rollout can neither watch the service nor count its vote.",
    example: "existing-unit: postgres.service", instead: "existing-unit: postgresql.service")

  /// Units beside the profile's.
  public static let failingUnit = Rule(
    "RO064", "unit-failing", .warning,
    finds: "A unit that has failed or keeps restarting, and is not one of the profile's services.",
    why:
      "A rollout watches only the units that were well before it, so it goes on whatever happens to this one.",
    example: "nginx.service: Failed with result 'exit-code'.",
    instead: "repair it, or run systemctl reset-failed on the node if the failure is past")

  public static let newHostID: Rule = Rule(
    "RO187", "new-host-id-on-zfs",
    finds: "A NixOS system with another host ID, for a node that uses ZFS.",
    why: """
      ZFS takes a pool that was last used under another ID for another machine's, so the next boot stops at the \
      console. The default ID follows from the names of the fleet and the node, and changes with them.
      """,
    example: "node: db2  # was db1", instead: "node: db2\nhost-id: \"0a0b0c0d\"  # the ID that deploy prints")

  public static let missingBootDisk: Rule = Rule(
    "RO188", "missing-boot-disk",
    finds: "A NixOS node that lacks an EFI system partition or a disk to which its system writes GRUB.",
    why: """
      NixOS fails to update the boot loader, and skips the remaining disks of a mirror. The node would restart its \
      services, and then roll back.
      """,
    example: "node01 has not mounted the ESP at /boot-second",
    instead: "systemctl start /boot-second  # on the node, once the disk is back")

  /// All of them, in order of code.
  public static let all = [
    inhibited, otherSystem, dryRun, missingUnit, failingUnit, newHostID, missingBootDisk,
  ]
}
