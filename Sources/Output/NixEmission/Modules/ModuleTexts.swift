internal import Artifacts
internal import DiskGuard
internal import DiskPlanning
internal import ScriptProbes

/// A module of the folder `nix/`, as it stands there.
public struct ModuleText: Sendable {
  /// `first-boot-automation.nix`.
  public let name: String
  /// The file.
  public let text: String
  /// What it means for a node when the file changes, or when the node starts or stops importing it.
  let meaning: ChangeMeaning
}

/// The hand-written NixOS modules that a flake may have in `modules/`.
public enum ModuleTexts {
  /// In order of name.
  public static let all: [ModuleText] = [
    ModuleText(name: "boot-entries.nix", text: Resource.bootEntries, meaning: OptionRules.bootOrder),
    ModuleText(name: "closed-ports.nix", text: Resource.closedPorts, meaning: OptionRules.firewall),
    ModuleText(name: "data-disks.nix", text: Resource.dataDisks, meaning: dataDisks),
    ModuleText(name: "deploy-access.nix", text: Resource.deployAccess, meaning: OptionRules.checks),
    ModuleText(name: "disk-boot.nix", text: Resource.diskBoot, meaning: OptionRules.diskCheck),
    ModuleText(name: "disk-checks.nix", text: Resource.diskChecks, meaning: OptionRules.diskCheck),
    ModuleText(name: "disk-contents.nix", text: Resource.diskContents, meaning: OptionRules.diskCheck),
    ModuleText(name: "disk-formats.nix", text: Resource.diskFormats, meaning: OptionRules.diskCheck),
    ModuleText(name: "disk-guard.nix", text: Resource.diskGuard, meaning: OptionRules.diskCheck),
    ModuleText(name: "disk-keys.nix", text: Resource.diskKeys, meaning: OptionRules.diskCheck),
    ModuleText(name: "disk-memory.nix", text: Resource.diskMemory, meaning: OptionRules.diskCheck),
    ModuleText(name: "disk-names.nix", text: Resource.diskNames, meaning: OptionRules.diskCheck),
    ModuleText(name: "disk-plan.nix", text: Resource.diskPlan, meaning: OptionRules.diskCheck),
    ModuleText(name: "disk-retry.nix", text: Resource.diskRetry, meaning: encryptedDisks),
    ModuleText(name: "disk-unlock.nix", text: Resource.diskUnlock, meaning: unlocking),
    ModuleText(name: "disk-wait.nix", text: Resource.diskWait, meaning: encryptedDisks),
    ModuleText(name: "etc-conflicts.nix", text: Resource.etcConflicts, meaning: OptionRules.checks),
    ModuleText(name: "existing-units.nix", text: Resource.existingUnits, meaning: OptionRules.checks),
    ModuleText(name: "first-boot-automation.nix", text: Resource.firstBootAutomation, meaning: firstBoot),
    ModuleText(name: "initrd-kind.nix", text: Resource.initrdKind, meaning: encryptedDisks),
    ModuleText(name: "netboot-base.nix", text: Resource.netbootBase, meaning: installer),
    ModuleText(name: "node-installers.nix", text: Resource.nodeInstallers, meaning: installer),
    ModuleText(name: "node-modules.nix", text: Resource.nodeModules, meaning: services),
    ModuleText(name: "one-way-holds.nix", text: Resource.oneWayHolds, meaning: oneWayHolds),
    ModuleText(name: "own-installation.nix", text: Resource.ownInstallation, meaning: OptionRules.diskCheck),
    ModuleText(name: "package.nix", text: Resource.package, meaning: packages),
    ModuleText(name: "restore-hold.nix", text: Resource.restoreHold, meaning: OptionRules.restoreHold),
    ModuleText(name: "rollout-tasks.nix", text: Resource.rolloutTasks, meaning: tasks),
    ModuleText(name: "stale-links.nix", text: Resource.staleLinks, meaning: links),
    ModuleText(name: "step-switches.nix", text: Resource.stepSwitches, meaning: firstBoot),
    ModuleText(name: "vm-choice.nix", text: Resource.vmChoice, meaning: TestFacts.meaning),
    ModuleText(name: "vm-fleet.nix", text: Resource.vmFleet, meaning: TestFacts.meaning),
    ModuleText(name: "vm-guest.nix", text: Resource.vmGuest, meaning: TestFacts.meaning),
    ModuleText(name: "vm-install.nix", text: Resource.vmInstall, meaning: TestFacts.meaning),
    ModuleText(name: "vm-option.nix", text: Resource.vmOption, meaning: TestFacts.meaning),
    ModuleText(name: "vm-secrets.nix", text: Resource.vmSecrets, meaning: TestFacts.meaning),
    ModuleText(name: "vm-tests.nix", text: Resource.vmTests, meaning: TestFacts.meaning),
  ]

  /// What those modules run.
  public static let programs: [ModuleText] =
    guardPrograms + [
      ModuleText(name: "add-boot-entries.sh", text: Resource.addBootEntries, meaning: OptionRules.bootOrder),
      ModuleText(name: "await-disk.sh", text: DataDisks.script, meaning: dataDisks),
      ModuleText(name: "prune-links.sh", text: Resource.pruneLinks, meaning: links),
      ModuleText(name: "vm-health.sh", text: ScriptProbe.script, meaning: TestFacts.meaning),
    ]

  /// `own-installation.nix`, which guards the installation of a user's own flake, and the files that it reads.
  public static var ownInstallation: [ModuleText] {
    FlakeModules.files(for: ["own-installation.nix", "disk-checks.nix", "disk-guard.nix"])
  }

  /// disk-guard.nix has its own imagegen-is, which relies on udev.
  static let guardPrograms: [ModuleText] = DiskGuard.programs.filter { $0.name != "imagegen-is" }.map {
    ModuleText(name: "disk-guard/\($0.name).sh", text: $0.text, meaning: OptionRules.diskCheck)
  }
}

extension ModuleTexts {
  private static let meanings: [String: ChangeMeaning] = Dictionary(
    uniqueKeysWithValues: (all + programs).map { ($0.name, $0.meaning) })

  /// Returns what a change to a file in `modules/` means.
  static func meaning(ofChanging name: String) -> ChangeMeaning {
    meanings[name] ?? .unclassified("imagegen's module \(name)")
  }

  private static let services: ChangeMeaning = .init(.restart, "restarts the services it configures")
  private static let dataDisks: ChangeMeaning = .init(
    .content, "nodes with data disks wait differently at the next boot")
  private static let encryptedDisks: ChangeMeaning = .init(
    .content, "encrypted nodes wait differently at the next boot")
  private static let unlocking: ChangeMeaning = .init(
    .content, "nodes with `unlock` open their disks differently at the next boot")
  private static let firstBoot: ChangeMeaning = .init(.restart, "reconfigures the first-boot steps")
  private static let oneWayHolds: ChangeMeaning = .init(
    .content, "changes how the hold after a one-way task outlasts a reboot")
  private static let tasks: ChangeMeaning = .init(
    .content, "changes how migrations and restore tasks are stored")
  private static let packages: ChangeMeaning = .init(.restart, "the flake builds its packages differently")
  private static let links: ChangeMeaning = .init(
    .content, "changes how the links of earlier releases are removed")
  private static let installer: ChangeMeaning = .init(.content, "the installer changes")
}
