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

  var expression: NixExpression {
    let importsAll = mayUseAnyModule
    let names = usage.filter { $0.value || importsAll }.map(\.key) + taskModules
    let paths = names.sorted().map { NixExpression.path([.literal("../../modules/" + $0)]) }
    var module = NixSet()
    module.add("imports", to: .list(paths), .standard("nixos.imports"))
    return .set(module)
  }

  /// Whether the node needs this file. Without it, the node imports `nix/default.nix`.
  var isNeeded: Bool { node.compatibility.includes(.selectedNixModules) || !taskModules.isEmpty }

  /// The modules for restores and migrations, which `nix/default.nix` does not have.
  private var taskModules: [String] {
    let hasTasks = node.services.flatMap(\.tasks).contains(where: \.usesNextRelease)
    return (RestoreHold(of: node) == nil ? [] : ["restore-hold.nix"])
      + (hasTasks ? ["rollout-tasks.nix"] : [])
  }

  /// Whether the generated files use each module of `nix/default.nix`.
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
      // A node without programs may still have the links of its last one.
      "stale-links.nix": true,
      "vm-option.nix": false,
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
