internal import Diagnostics
public import DiskPlanning
internal import FleetModel

/// How `imagegen-decide` knows which disk of its node a disk was, wherever it is plugged in.
extension DiskPlan.Disk {
  /// What its mark says of a further disk; empty for the system disk.
  public var role: String { name.value == .main ? "" : "\(name.value)" + (keep == nil ? "" : " keep") }

  /// What the label of its first partition begins with, where that is not `disk-NAME-`. Marks of 0.3.0 have no role.
  public var unusualLabel: String? {
    guard let first = partitions.first, !first.label.hasPrefix("disk-\(name.value)-") else { return nil }
    let start: String = "disk-\(first.disk)-"
    return first.label.hasPrefix(start) ? start : first.label
  }
}
