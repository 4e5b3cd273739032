internal import Diagnostics
internal import DiskPlanning
internal import FleetModel

/// A node's `modules.nix`, which imports the hand-written modules that the node uses.
struct ModuleSelection {
  static let fileName: String = "modules.nix"
  /// A user's module with one of these words may set our options, encrypt a disk, or import a module that does.
  private static let revealingWords: [String] = [
    "imagegen", "first-boot-automation", "luks", "zfs", "inputs", "fetch",
  ]

  let node: Node
  let plan: DiskPlan?
  let hasFirstBootSteps: Bool
  let closesPorts: Bool

  /// The modules that a node may need whatever its tasks are.
  static let standardModules: [String] = [
    "boot-entries.nix", "closed-ports.nix", "data-disks.nix", "deploy-access.nix", "disk-checks.nix",
    "disk-guard.nix",
    "disk-retry.nix", "disk-unlock.nix", "disk-wait.nix", "etc-conflicts.nix", "existing-units.nix",
    "first-boot-automation.nix", "one-way-holds.nix", "stale-links.nix", "vm-option.nix",
  ]

  /// The file names of the modules that the node imports.
  var names: [String] {
    (mayUseAnyModule ? Self.standardModules : usage.filter(\.value).map(\.key)) + taskModules
  }

  var expression: NixExpression { Self.expression(importing: names) }

  /// Returns a module that imports the hand-written modules with these file names.
  static func expression(importing names: [String]) -> NixExpression {
    let paths = names.sorted().map { NixExpression.path([.literal("../../modules/" + $0)]) }
    var module = NixSet()
    module.add("imports", to: .list(paths), .standard("nixos.imports"))
    return .set(module)
  }

  /// The modules for restores and migrations.
  private var taskModules: [String] {
    let hasTasks = node.services.flatMap(\.tasks).contains(where: \.usesNextRelease)
    return (RestoreHold(of: node) == nil ? [] : ["restore-hold.nix"])
      + (hasTasks ? ["rollout-tasks.nix"] : [])
  }

  /// Whether the generated files use each of the standard modules.
  private var usage: KeyValuePairs<String, Bool> {
    let hasDataDisks = plan.map { !StorageOptions(node: node, plan: $0).dataDisks.isEmpty } ?? false
    let mayWaitForKeys = node.hasEncryptedDisks || plan?.pools.isEmpty == false
    return [
      "boot-entries.nix": BootLoaderOptions(node: node, plan: plan).entryPosition != nil,
      "closed-ports.nix": closesPorts,
      "data-disks.nix": hasDataDisks,
      "deploy-access.nix": node.access.user.value == .root,
      "disk-checks.nix": node.hasDiskLayout,
      "disk-guard.nix": node.hasDiskLayout,
      "disk-retry.nix": mayWaitForKeys,
      "disk-unlock.nix": node.disk?.unlocking != nil,
      "disk-wait.nix": mayWaitForKeys,
      // `check` knows the conflicts with a system that has no further modules.
      "etc-conflicts.nix": !node.ownModules.isEmpty && node.services.contains { !$0.files.isEmpty },
      "existing-units.nix": node.services.contains { $0.existingUnit != nil },
      "first-boot-automation.nix": hasFirstBootSteps,
      // The system that gets a hold is the one from before the task.
      "one-way-holds.nix": true,
      // A node without programs may still have the links of its last one.
      "stale-links.nix": true,
    ]
  }

  private var mayUseAnyModule: Bool {
    if let disks = node.ownDisks, Self.revealingWords.contains(where: disks.mentions) { return true }
    return node.ownModules.flatMap(\.files).contains { file in
      let text = String(decoding: file.bytes, as: UTF8.self)
      return Self.revealingWords.contains { text.contains($0) }
    }
  }
}
