internal import FleetAccess
internal import Diagnostics
internal import DiskPlanning
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Decides whether the disk that an operator has named may be written to.
struct NewDiskCheck {
  /// What follows the disk's path, and what to do.
  typealias Refusal = (reason: String, help: String)

  let disk: DiskSurvey.Candidate
  let survey: DiskSurvey
  let node: FleetNode
  let suggestions: CommandSuggestions

  private var path: String { disk.links.first ?? "/dev/\(disk.disk.name)" }
  private var otherDisk: String { "name the new disk; the node has \(survey.diskList)" }

  /// The disk of the profile that an earlier run has begun to make of it.
  var begunAs: String? { survey.begun.first { $0.value == disk.table }?.key }

  /// Why it is not the operator's to give, whichever disk it would replace.
  var claim: Refusal? {
    for array in survey.arrays {
      if array.members.contains(where: { $0.disk == disk.disk.name && $0.state == .failed }) {
        return ("has failed in array \(array.name)", otherDisk)
      }
    }
    if disk.isUnreadable || disk.isReadOnly {
      return (disk.isReadOnly ? "is read-only" : "cannot be read", otherDisk)
    }
    if let owner = disk.owner, owner != node.identity {
      let forget = suggestions.run(
        "dd if=/dev/zero of=\(path) bs=4096 seek=255 count=1", on: node.name.description)
      return ("belongs to \(owner)", "if \(owner) no longer needs it, remove its mark with `\(forget)`")
    }
    guard begunAs == nil else { return nil }
    if let holder = disk.holders.first {
      guard let array = survey.arrays.first(where: { $0.device == holder.value }) else {
        return ("is in use: \(holder.value) has \(holder.device)", otherDisk)
      }
      let stop = suggestions.run("mdadm --stop /dev/\(array.device)", on: node.name.description)
      return array.condition == .inactive
        ? ("is in use by the inactive array \(array.name)", "if its data is not needed, run `\(stop)`")
        : ("is in use: \(holder.device) is a member of array \(array.name)", otherDisk)
    }
    return disk.mountPoints.first.map { ("is in use: it is mounted at \($0)", otherDisk) }
  }

  /// Why it cannot take the place of this disk.
  func unfitness(
    for lost: DiskPlan.Disk, of mirror: MirroredDisks, _ steps: ReplacementSteps, mayErase: Bool
  ) -> Refusal? {
    // A data disk need not be mounted.
    let missing = mirror.lost().map(\.name.value) + [lost.name.value]
    for other in mirror.plan.disks where !missing.contains(other.name.value) {
      let hasLabel = disk.owner != nil && other.partitions.contains { disk.labels.contains($0.label) }
      if hasLabel || disk.profileDisks.contains(other.name.value.description) {
        return ("is disk \(other.name.value) of the profile", otherDisk)
      }
    }
    if disk.disk.bytes < steps.leastBytes {
      return (
        "is too small: it has \(disk.disk.bytes) bytes, and disk \(lost.name.value) needs \(steps.leastBytes)",
        "use a larger disk"
      )
    }
    if disk.sectorBytes > steps.sectorBytes {
      return (
        "has sectors of \(disk.sectorBytes) bytes, and the arrays have \(steps.sectorBytes)",
        "use a disk with the same sector size, or reformat it, for example with `nvme format`"
      )
    }
    guard begunAs == nil, !mayErase, !disk.contents.isEmpty else { return nil }
    return (
      "is not empty: it has \(disk.contentList)",
      "if nothing on it is needed, run `\(suggestions.retry) --erase`"
    )
  }

  func finding(_ refusal: Refusal) -> Report {
    node.finding(
      ArrayRules.unfitDisk,
      message: terminalSafe("cannot take /dev/\(disk.disk.name), which \(refusal.reason)"),
      help: terminalSafe(refusal.help))
  }
}

extension DiskSurvey {
  /// `sda (serial S64A, 894GiB), sdb (…)`.
  var diskList: String { disks.isEmpty ? "no disks" : disks.map(\.text).joined(separator: ", ") }
}

extension DiskSurvey.Disk {
  /// Rounded down to what a profile would say.
  var size: ByteCount {
    let unit: UInt64 = bytes >= 16 << 30 ? 1 << 30 : 1 << 20
    return ByteCount(bytes: bytes / unit * unit)
  }

  var text: String { "/dev/\(name) (\(serial.map { "serial " + $0 } ?? "no serial number"), \(size))" }
}

extension DiskSurvey.Candidate {
  var contentList: String { contents.map { "\($0.value) on \($0.device)" }.joined(separator: ", ") }
}
