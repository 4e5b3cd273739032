internal import Diagnostics
public import DiskPlanning
public import FleetModel
public import NodeConnections

/// Matches the disks of a profile to the mdraid arrays that run on its node, by partition label.
public struct MirroredDisks {
  /// The reason why imagegen cannot replace a disk.
  public struct ReplacementError: Error {
    /// The text that follows the node's name in the message.
    public let reason: String
    public let help: String

    public init(reason: String, help: String) {
      self.reason = reason
      self.help = help
    }
  }

  public let plan: DiskPlan
  public let arrays: [RunningArray]

  public init(plan: DiskPlan, arrays: [RunningArray]) {
    self.plan = plan
    self.arrays = arrays
  }

  /// Returns the mirrored disks of a node. Throws with manual instructions if `disk replace` does not
  /// support its system or disk layout.
  public static func makeValidated(for node: Node, arrays: [RunningArray]) throws(ReplacementError)
    -> MirroredDisks
  {
    let partitioningHelp =
      "copy a good disk's table with `sgdisk --replicate=NEW GOOD && sgdisk --randomize-guids NEW`"
    guard let request = node.disk, let plan = DiskPlanner.plan(request).value else {
      throw ReplacementError(
        reason: "has no disk layout in its profile",
        help:
          "on the node, \(partitioningHelp), add its partitions with `mdadm --add`, and install the boot loader"
      )
    }
    if let (reason, command) = manualRepair(for: plan, on: node.nodeSystem) {
      throw ReplacementError(
        reason: reason,
        help: "on the node, \(partitioningHelp), run `\(command)`, \(node.nodeSystem.bootLoaderHelp)")
    }
    guard !plan.arrays.isEmpty else {
      throw ReplacementError(
        reason: "has no mdraid array in its profile",
        help: "use `mdadm --add` for an array of your own; for a disk of the profile, " + reinstallationHelp)
    }
    return MirroredDisks(plan: plan, arrays: arrays)
  }

  /// Returns why the operator must repair this layout by hand and with which command, or `nil` if the
  /// layout has no unsupported RAID.
  private static func manualRepair(
    for plan: DiskPlan, on system: any NodeSystem
  ) -> (reason: String, command: String)? {
    if !plan.pools.isEmpty { return ("uses ZFS", "zpool replace") }
    let hasMirroredBtrfs = plan.contents.contains { content in
      guard case .fileSystem(let fileSystem)? = content.innermost else { return false }
      return fileSystem.btrfs?.devices.isEmpty == false
    }
    if hasMirroredBtrfs { return ("uses the RAID of btrfs", "btrfs replace start") }
    if let limitation = system.arrayRepairLimitation, !plan.arrays.isEmpty {
      return (limitation, "mdadm --add")
    }
    return nil
  }

  /// The advice for a disk whose contents no array can rebuild.
  public static let reinstallationHelp: String =
    "put the new disk into the profile, install the node again, and restore its data"

  /// Returns the running array to which a partition of the profile belongs.
  public func array(of partition: DiskPlan.Partition) -> RunningArray? {
    guard let name = partition.arrayName else { return nil }
    let labels = plan.partitions.filter { $0.arrayName == name }.map(\.label)
    // The kernel may have made an inactive array of a disk that it has thrown out.
    return arrays.first { array in
      array.condition != .inactive && array.members.contains { labels.contains($0.label ?? "") }
    }
  }

  /// Returns the array member for a partition of the profile, or `nil` if it is absent or has failed.
  public func workingMember(for partition: DiskPlan.Partition) -> RunningArray.Member? {
    array(of: partition)?.members.first { $0.label == partition.label && $0.state != .failed }
  }

  /// Returns the disks that are absent from a degraded array or have failed in it, in the plan's order.
  ///
  /// - Parameter array: The array to examine, or `nil` for all arrays.
  public func missingDisks(from array: RunningArray? = nil) -> [DiskPlan.Disk] {
    plan.disks.filter { disk in
      disk.partitions.contains { partition in
        guard let owner = self.array(of: partition), array == nil || array == owner else { return false }
        return owner.missing > 0 && workingMember(for: partition) == nil
      }
    }
  }
}

extension DiskPlan.Partition {
  /// The name of the array of which the partition is a member, directly or inside LUKS.
  public var arrayName: String? {
    if case .arrayMember(let name)? = content?.innermost { name.value } else { nil }
  }
}
