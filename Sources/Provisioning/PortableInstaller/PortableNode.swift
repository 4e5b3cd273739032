internal import BootImages
public import DebianInstallation
public import Diagnostics
internal import DiskPlanning
public import FleetModel
internal import NetbootEmission

/// A node that can be installed without a boot server.
public struct PortableNode: Sendable {
  @Indirect public private(set) var node: Node
  let placed: PlacedNode
  @Indirect private(set) var system: DebianSystem
  @Indirect private(set) var release: Release
  let commandLine: KernelCommandLine

  /// The node, or errors that say why not.
  ///
  /// - Parameter folder: That of its fleet.
  public static func of(_ node: Node, release: Release, folder: String) -> Checked<PortableNode> {
    let (system, obstacles) = examine(node)
    var report = Report()
    for obstacle in obstacles {
      report.add(
        Diagnostic(
          SystemRules.notPortable, "imagegen cannot install \(node.name.value) this way: \(obstacle.reason)",
          at: obstacle.span ?? node.name.span, help: obstacle.help, node: "\(node.name.value)"))
    }
    let line = KernelCommandLine.checked(for: node, prefix: "")
    report.merge(line.report)
    guard let system, let commandLine = line.value, !report.hasErrors else {
      return Checked(nil, report)
    }
    let placed = PlacedNode(node: node, folder: folder)
    return Checked(
      PortableNode(node: node, placed: placed, system: system, release: release, commandLine: commandLine),
      report)
  }

  private static func examine(_ node: Node) -> (DebianSystem?, [Obstacle]) {
    guard !node.target.isNixOS else {
      let help: String =
        "start NixOS's own installer, then run `\(imagegen: .install, node.identity, "--wipe", "SERIAL")`"
      return (
        nil, [Obstacle("it runs NixOS, and this installer makes Debian", node.target.system.span, help)]
      )
    }
    if let obstacle = Obstacle(architectureOf: node) { return (nil, [obstacle]) }
    guard let disk = node.disk, let plan = DiskPlanner.plan(disk).value else {
      return (nil, [Obstacle("its profile has no `disk`", nil, "add `disk`")])
    }
    return DebianSystem.examine(node, disk, plan)
  }

  /// About a system that would never get the time or an update.
  public func warnings(with options: RootOptions) -> Report { system.warnings(with: options) }

  /// Its root file system, whose kernel also runs the installer.
  ///
  /// - Parameter drivers: Those that the machine's disks and cards use; `nil` where nobody could look.
  func recipe(drivers: [String]?, _ options: RootOptions) -> RootRecipe {
    let cloud: Set<String> = [
      "virtio_pci", "virtio_blk", "virtio_scsi", "virtio_net", "nvme", "hv_storvsc", "hv_netvsc", "ena",
      "gve",
    ]
    // The cloud kernel has neither USB nor AHCI, where a medium may be.
    let takesCloud: Bool =
      drivers.map { placed.takesCloudKernel && cloud.isSuperset(of: $0.filter(Drivers.known.contains)) }
      ?? false
    return RootRecipe(
      system, release: release, kernel: system.kernelPackage(isVirtual: takesCloud),
      isVirtual: node.isVirtual || takesCloud,
      options)
  }
}
