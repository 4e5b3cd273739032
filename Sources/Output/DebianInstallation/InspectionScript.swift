internal import Diagnostics
internal import DiskPlanning
internal import Encodings
internal import FleetModel

/// What the installer does with the disks that it keeps, before it writes to any other: it finds and opens their file
/// systems without changing them. The lines call the functions in `Resources/disks.sh`.
enum InspectionScript {
  static func text(for plan: DiskPlan) -> String {
    plan.disks.filter { $0.keep != nil }.flatMap { disk in
      let device: String = disk.device.value.description
      let lines: [[String]] =
        disk.partitions.flatMap { part in
          [["find_partition", device, "\(part.number)", disk.source(of: part)]]
            + opening(part.content, on: disk.source(of: part), in: plan)
        } + opening(disk.content, on: device, in: plan)
      return lines.map {
        (["if_kept", "\(disk.name.value)"] + $0).map(shellWord).joined(separator: " ") + "\n"
      }
    }.joined()
  }

  private static func opening(_ content: DiskContent?, on device: String, in plan: DiskPlan) -> [[String]] {
    switch content {
    case .fileSystem(let system)?:
      let paths: [String] = (system.btrfs?.subvolumes.map(\.name.value) ?? []) + system.swapFiles.map(\.path)
      return [["holds", device, system.format.value] + paths]
    case .encrypted(let luks)?:
      return [["unlock"] + luks.words(on: device, in: plan) + ["--readonly"]]
        + opening(luks.content, on: "/dev/mapper/\(luks.name.value)", in: plan)
    default: return []
    }
  }
}
