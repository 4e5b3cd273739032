internal import Diagnostics
internal import FleetModel

/// Chooses the hand-written files for a flake's `modules` directory.
struct FlakeModules {
  /// Every flake offers its nodes as modules, the common installer, and the tests in virtual machines.
  private static let common: [String] = [
    "netboot-base.nix", "node-modules.nix", "stale-links.nix", "vm-choice.nix", "vm-fleet.nix",
    "vm-guest.nix",
    "vm-health.sh", "vm-install.nix", "vm-secrets.nix", "vm-tests.nix",
  ]
  /// The files that each module reads.
  private static let dependencies: [String: [String]] = [
    "boot-entries.nix": ["add-boot-entries.sh"],
    "data-disks.nix": ["await-disk.sh"],
    "disk-checks.nix": [
      "disk-boot.nix", "disk-contents.nix", "disk-formats.nix", "disk-keys.nix", "disk-memory.nix",
      "disk-names.nix", "initrd-kind.nix",
    ],
    "disk-guard.nix": ["disk-plan.nix"] + ModuleTexts.guardPrograms.map(\.name),
    "disk-retry.nix": ["initrd-kind.nix"],
    "disk-unlock.nix": ["initrd-kind.nix"],
    "disk-wait.nix": ["initrd-kind.nix"],
    "stale-links.nix": ["prune-links.sh"],
  ]
  /// The services whose first-boot steps have an option in `step-switches.nix`.
  private static let servicesWithSwitch: Set<String> = ["chainfire", "flaredb", "iam"]

  let fleet: Fleet
  let usage: ModuleUsage
  let hasPackages: Bool

  var files: [ModuleText] { Self.files(for: usedNames) }

  /// Returns these modules, and the files that they read.
  static func files(for modules: Set<String>) -> [ModuleText] {
    let names = modules.union(modules.flatMap { dependencies[$0] ?? [] })
    return (ModuleTexts.all + ModuleTexts.programs).filter { names.contains($0.name) }
  }

  private var usedNames: Set<String> {
    var names = usage.importedModules.union(Self.common)
    if hasPackages { names.insert("package.nix") }
    if !usage.nodesWithInstaller.isEmpty { names.insert("node-installers.nix") }
    let hasSwitchedStep = fleet.roster.contains { node in
      node.services.contains { Self.servicesWithSwitch.contains($0.description) }
    }
    if hasSwitchedStep, names.contains("first-boot-automation.nix") { names.insert("step-switches.nix") }
    return names
  }
}
