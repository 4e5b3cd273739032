internal import Diagnostics
public import DiskPlanning
public import FleetModel
public import NodeConnections

/// The disks of a profile beside the arrays that run on its node. Partition labels tie the two together.
public struct MirroredDisks {
  /// Why imagegen cannot replace a disk.
  public struct ReplacementError: Error {
    /// What follows the node's name.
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

  /// Refuses systems and layouts that need other steps.
  public static func makeValidated(for node: Node, arrays: [RunningArray]) throws(ReplacementError)
    -> MirroredDisks
  {
    let table = "copy a good disk's table with `sgdisk --replicate=NEW GOOD && sgdisk --randomize-guids NEW`"
    guard let request = node.disk, let plan = DiskPlanner.plan(request).value else {
      throw ReplacementError(
        reason: "has no disk layout in its profile",
        help: "on the node, \(table), add its partitions with `mdadm --add`, and install the boot loader")
    }
    let hasMirroredBtrfs = plan.contents.contains { content in
      guard case .fileSystem(let system)? = content.innermost else { return false }
      return system.btrfs?.devices.isEmpty == false
    }
    let loader: String = node.nodeSystem.bootLoaderHelp
    let other: (what: String, command: String)? =
      if !plan.pools.isEmpty {
        ("uses ZFS", "zpool replace")
      } else if hasMirroredBtrfs {
        ("uses the RAID of btrfs", "btrfs replace start")
      } else if let obstacle = node.nodeSystem.arrayRepairLimitation, !plan.arrays.isEmpty {
        (obstacle, "mdadm --add")
      } else {
        nil
      }
    if let other {
      throw ReplacementError(
        reason: other.what, help: "on the node, \(table), run `\(other.command)`, \(loader)")
    }
    guard !plan.arrays.isEmpty else {
      throw ReplacementError(
        reason: "has no mdraid array in its profile",
        help: "use `mdadm --add` for an array of your own; for a disk of the profile, " + reinstallationHelp)
    }
    return MirroredDisks(plan: plan, arrays: arrays)
  }

  public static let reinstallationHelp =
    "put the new disk into the profile, install the node again, and restore its data"

  /// The running array that a partition of the profile belongs into.
  public func array(of partition: DiskPlan.Partition) -> RunningArray? {
    guard let name = partition.arrayName else { return nil }
    let labels = plan.partitions.filter { $0.arrayName == name }.map(\.label)
    // The kernel may have made an inactive array of a disk that it has thrown out.
    return arrays.first { array in
      array.condition != .inactive && array.members.contains { labels.contains($0.label ?? "") }
    }
  }

  /// The member that a partition of the profile is, unless it has failed.
  public func workingMember(for partition: DiskPlan.Partition) -> RunningArray.Member? {
    array(of: partition)?.members.first { $0.label == partition.label && $0.state != .failed }
  }

  /// The disks that an array misses, in the plan's order.
  ///
  /// - Parameter array: `nil` for any.
  public func missingDisks(from array: RunningArray? = nil) -> [DiskPlan.Disk] {
    plan.disks.filter { disk in
      disk.partitions.contains { partition in
        guard let own = self.array(of: partition), array == nil || array == own else { return false }
        return own.missing > 0 && workingMember(for: partition) == nil
      }
    }
  }
}

extension DiskPlan.Partition {
  /// The array of the profile that it is a member of, directly or in LUKS.
  public var arrayName: String? {
    if case .arrayMember(let name)? = content?.innermost { name.value } else { nil }
  }
}
