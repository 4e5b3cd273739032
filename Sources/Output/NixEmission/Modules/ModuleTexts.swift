internal import DiskGuard
internal import DiskPlanning
internal import ScriptProbes

/// A module of the folder `nix/`, as it stands there.
public struct ModuleText: Sendable {
  /// `first-boot-automation.nix`.
  public let name: String
  /// The file.
  public let text: String
}

/// The hand-written NixOS modules that a flake may have in `modules/`.
public enum ModuleTexts {
  /// In order of name.
  public static let all: [ModuleText] = [
    ModuleText(name: "boot-entries.nix", text: Resource.bootEntries),
    ModuleText(name: "closed-ports.nix", text: Resource.closedPorts),
    ModuleText(name: "data-disks.nix", text: Resource.dataDisks),
    ModuleText(name: "deploy-access.nix", text: Resource.deployAccess),
    ModuleText(name: "disk-boot.nix", text: Resource.diskBoot),
    ModuleText(name: "disk-checks.nix", text: Resource.diskChecks),
    ModuleText(name: "disk-contents.nix", text: Resource.diskContents),
    ModuleText(name: "disk-formats.nix", text: Resource.diskFormats),
    ModuleText(name: "disk-guard.nix", text: Resource.diskGuard),
    ModuleText(name: "disk-keys.nix", text: Resource.diskKeys),
    ModuleText(name: "disk-memory.nix", text: Resource.diskMemory),
    ModuleText(name: "disk-names.nix", text: Resource.diskNames),
    ModuleText(name: "disk-plan.nix", text: Resource.diskPlan),
    ModuleText(name: "disk-retry.nix", text: Resource.diskRetry),
    ModuleText(name: "disk-unlock.nix", text: Resource.diskUnlock),
    ModuleText(name: "disk-wait.nix", text: Resource.diskWait),
    ModuleText(name: "etc-conflicts.nix", text: Resource.etcConflicts),
    ModuleText(name: "existing-units.nix", text: Resource.existingUnits),
    ModuleText(name: "first-boot-automation.nix", text: Resource.firstBootAutomation),
    ModuleText(name: "initrd-kind.nix", text: Resource.initrdKind),
    ModuleText(name: "netboot-base.nix", text: Resource.netbootBase),
    ModuleText(name: "node-installers.nix", text: Resource.nodeInstallers),
    ModuleText(name: "node-modules.nix", text: Resource.nodeModules),
    ModuleText(name: "one-way-holds.nix", text: Resource.oneWayHolds),
    ModuleText(name: "own-installation.nix", text: Resource.ownInstallation),
    ModuleText(name: "package.nix", text: Resource.package),
    ModuleText(name: "restore-hold.nix", text: Resource.restoreHold),
    ModuleText(name: "rollout-tasks.nix", text: Resource.rolloutTasks),
    ModuleText(name: "stale-links.nix", text: Resource.staleLinks),
    ModuleText(name: "step-switches.nix", text: Resource.stepSwitches),
    ModuleText(name: "vm-choice.nix", text: Resource.vmChoice),
    ModuleText(name: "vm-fleet.nix", text: Resource.vmFleet),
    ModuleText(name: "vm-guest.nix", text: Resource.vmGuest),
    ModuleText(name: "vm-install.nix", text: Resource.vmInstall),
    ModuleText(name: "vm-option.nix", text: Resource.vmOption),
    ModuleText(name: "vm-secrets.nix", text: Resource.vmSecrets),
    ModuleText(name: "vm-tests.nix", text: Resource.vmTests),
  ]

  /// What those modules run.
  public static let programs: [ModuleText] =
    guardPrograms + [
      ModuleText(name: "add-boot-entries.sh", text: Resource.addBootEntries),
      ModuleText(name: "await-disk.sh", text: DataDisks.script),
      ModuleText(name: "prune-links.sh", text: Resource.pruneLinks),
      ModuleText(name: "vm-health.sh", text: ScriptProbe.script),
    ]

  /// `own-installation.nix`, which guards the installation of a user's own flake, and the files that it reads.
  public static var ownInstallation: [ModuleText] {
    FlakeModules.files(for: ["own-installation.nix", "disk-checks.nix", "disk-guard.nix"])
  }

  /// disk-guard.nix has its own imagegen-is, which relies on udev.
  static let guardPrograms: [ModuleText] = DiskGuard.programs.filter { $0.name != "imagegen-is" }.map {
    ModuleText(name: "disk-guard/\($0.name).sh", text: $0.text)
  }
}
