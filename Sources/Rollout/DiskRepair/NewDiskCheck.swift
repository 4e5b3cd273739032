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

  let candidate: DiskSurvey.Candidate
  let survey: DiskSurvey
  let node: FleetNode
  let suggestions: CommandSuggestions

  private var path: String { candidate.links.first ?? "/dev/\(candidate.disk.name)" }
  private var otherDisk: String { "name the new disk; the node has \(survey.diskList)" }

  /// The disk of the profile that an earlier run has begun to make of it.
  var resumedDiskName: String? { survey.begun.first { $0.value == candidate.table }?.key }

  /// Why it is not the operator's to give, whichever disk it would replace.
  var availabilityError: Refusal? {
    for array in survey.arrays {
      if array.members.contains(where: { $0.disk == candidate.disk.name && $0.state == .failed }) {
        return ("has failed in array \(array.name)", otherDisk)
      }
    }
    if candidate.isUnreadable || candidate.isReadOnly {
      return (candidate.isReadOnly ? "is read-only" : "cannot be read", otherDisk)
    }
    if let owner = candidate.owner, owner != node.identity {
      let forget = suggestions.command(
        running: "dd if=/dev/zero of=\(path) bs=4096 seek=255 count=1", on: node.name.description)
      return ("belongs to \(owner)", "if \(owner) no longer needs it, remove its mark with `\(forget)`")
    }
    guard resumedDiskName == nil else { return nil }
    if let holder = candidate.holders.first {
      guard let array = survey.arrays.first(where: { $0.device == holder.value }) else {
        return ("is in use: \(holder.value) has \(holder.device)", otherDisk)
      }
      let stop = suggestions.command(running: "mdadm --stop /dev/\(array.device)", on: node.name.description)
      return array.condition == .inactive
        ? ("is in use by the inactive array \(array.name)", "if its data is not needed, run `\(stop)`")
        : ("is in use: \(holder.device) is a member of array \(array.name)", otherDisk)
    }
    return candidate.mountPoints.first.map { ("is in use: it is mounted at \($0)", otherDisk) }
  }

  /// Why it cannot take the place of this disk.
  func suitabilityError(
    replacing lost: DiskPlan.Disk, of mirror: MirroredDisks, steps: ReplacementSteps, mayErase: Bool
  ) -> Refusal? {
    // A data disk need not be mounted.
    let missing = mirror.missingDisks().map(\.name.value) + [lost.name.value]
    for other in mirror.plan.disks where !missing.contains(other.name.value) {
      let hasLabel =
        candidate.owner != nil && other.partitions.contains { candidate.labels.contains($0.label) }
      if hasLabel || candidate.profileDisks.contains(other.name.value.description) {
        return ("is disk \(other.name.value) of the profile", otherDisk)
      }
    }
    if candidate.disk.bytes < steps.minimumDiskBytes {
      return (
        "is too small: it has \(candidate.disk.bytes) bytes, and disk \(lost.name.value) needs \(steps.minimumDiskBytes)",
        "use a larger disk"
      )
    }
    if candidate.sectorBytes > steps.maximumSectorBytes {
      return (
        "has sectors of \(candidate.sectorBytes) bytes, and the arrays have \(steps.maximumSectorBytes)",
        "use a disk with the same sector size, or reformat it, for example with `nvme format`"
      )
    }
    guard resumedDiskName == nil, !mayErase, !candidate.contents.isEmpty else { return nil }
    return (
      "is not empty: it has \(candidate.contentList)",
      "if nothing on it is needed, run `\(suggestions.retry) --erase`"
    )
  }

  func report(for refusal: Refusal) -> Report {
    node.finding(
      ArrayRules.unfitDisk,
      message: terminalSafe("cannot take /dev/\(candidate.disk.name), which \(refusal.reason)"),
      help: terminalSafe(refusal.help))
  }
}

extension DiskSurvey {
  /// `sda (serial S64A, 894GiB), sdb (…)`.
  var diskList: String { disks.isEmpty ? "no disks" : disks.map(\.text).joined(separator: ", ") }
}

extension DiskSurvey.Disk {
  /// Rounded down to what a profile would say.
  var roundedSize: ByteCount {
    let unit: UInt64 = bytes >= 16 << 30 ? 1 << 30 : 1 << 20
    return ByteCount(bytes: bytes / unit * unit)
  }

  var text: String { "/dev/\(name) (\(serial.map { "serial " + $0 } ?? "no serial number"), \(roundedSize))" }
}

extension DiskSurvey.Candidate {
  var contentList: String { contents.map { "\($0.value) on \($0.device)" }.joined(separator: ", ") }
}
