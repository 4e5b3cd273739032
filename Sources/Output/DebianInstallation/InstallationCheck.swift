public import Diagnostics
public import DiskPlanning
public import FleetModel

/// Finds what in a profile will stop a Debian node from installing itself from the network.
public enum InstallationCheck {
  /// Returns warnings for a Debian node with a disk and the output `netboot`, and nothing for other nodes.
  public static func report(on node: Node, plan: DiskPlan) -> Report {
    guard node.outputs.contains(.netboot), case .distribution("debian", _) = node.target.system.value,
      let disk = node.disk
    else { return Report() }
    let (system, obstacles) = DebianSystem.examine(node, disk, plan)
    var report = Report()
    for obstacle in obstacles + capacityObstacles(of: node, disk: disk) {
      report.add(obstacle.warning(for: node))
    }
    // Without the time, the node refuses its first release. A mirror can still come from the command line.
    if let system, !NetworkReach(node).hasTimeServer { report.merge(system.warnings(with: RootOptions())) }
    let keys = node.access.allKeys
    if let key = keys.first, keys.allSatisfy({ $0.value.contains(Admin.exampleKey) }) {
      report.add(
        Diagnostic(
          SystemRules.exampleKeyOnly,
          "nobody could log in after the installation: this is the key of the examples",
          at: key.span, help: "replace it with your own public key"))
    }
    return report
  }

  /// Returns the shortages that would otherwise show only when the system is built or copied.
  private static func capacityObstacles(of node: Node, disk: DiskRequest) -> [Obstacle] {
    var obstacles = disk.composedVolumes.compactMap(Obstacle.init(sizeOf:))
    let memory = node.machine.memory
    if memory.value.bytes <= DebianSystem.installerMemory {
      obstacles.append(
        Obstacle(
          "the installer does not fit into \(memory.value) of memory", memory.span,
          "give the machine 2GiB or more"))
    }
    return obstacles
  }
}
