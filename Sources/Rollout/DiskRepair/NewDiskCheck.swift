internal import Diagnostics
internal import DiskPlanning
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// Decides whether the candidate, the new disk that an operator has named, may be written to.
struct NewDiskCheck {
  /// A reason why the disk cannot be used.
  struct DiskError {
    /// A phrase that follows the disk's path, such as `is read-only`.
    let reason: String
    let help: String
  }

  let candidate: DiskSurvey.Candidate
  let survey: DiskSurvey
  let node: FleetNode
  let suggestions: CommandSuggestions

  private var otherDiskHelp: String { "name the new disk; the node has \(survey.diskList)" }

  /// The profile's name for the disk that an earlier, unfinished run began to replace with the candidate.
  var resumedDiskName: String? { survey.begun.first { $0.value == candidate.table }?.key }

  /// The error if the candidate is faulty, belongs to another node or is in use, whichever disk it replaces.
  var availabilityError: DiskError? {
    for array in survey.arrays {
      if array.members.contains(where: { $0.disk == candidate.disk.name && $0.state == .failed }) {
        return DiskError(reason: "has failed in array \(array.name)", help: otherDiskHelp)
      }
    }
    if candidate.isUnreadable || candidate.isReadOnly {
      return DiskError(reason: candidate.isReadOnly ? "is read-only" : "cannot be read", help: otherDiskHelp)
    }
    if let owner = candidate.owner, owner != node.identity {
      let unmarkCommand = suggestions.command(
        running: "dd if=/dev/zero of=\(candidate.preferredPath) bs=4096 seek=255 count=1",
        on: node.name.description)
      return DiskError(
        reason: "belongs to \(owner)",
        help: "if \(owner) no longer needs it, remove its mark with `\(unmarkCommand)`")
    }
    guard resumedDiskName == nil else { return nil }
    if let holder = candidate.holders.first {
      guard let array = survey.arrays.first(where: { $0.device == holder.value }) else {
        return DiskError(reason: "is in use: \(holder.value) has \(holder.device)", help: otherDiskHelp)
      }
      let stopCommand = suggestions.command(
        running: "mdadm --stop /dev/\(array.device)", on: node.name.description)
      if array.condition == .inactive {
        return DiskError(
          reason: "is in use by the inactive array \(array.name)",
          help: "if its data is not needed, run `\(stopCommand)`")
      }
      return DiskError(
        reason: "is in use: \(holder.device) is a member of array \(array.name)", help: otherDiskHelp)
    }
    return candidate.mountPoints.first.map {
      DiskError(reason: "is in use: it is mounted at \($0)", help: otherDiskHelp)
    }
  }

  /// Returns an error if the new disk cannot replace `lostDisk`: it is another disk of the profile, is too
  /// small, has larger sectors, or holds data that may not be erased.
  func suitabilityError(
    replacing lostDisk: DiskPlan.Disk, of mirror: MirroredDisks, steps: ReplacementSteps, mayErase: Bool
  ) -> DiskError? {
    // A data disk need not be mounted.
    let missingNames = mirror.missingDisks().map(\.name.value) + [lostDisk.name.value]
    for other in mirror.plan.disks where !missingNames.contains(other.name.value) {
      let hasLabel =
        candidate.owner != nil && other.partitions.contains { candidate.labels.contains($0.label) }
      if hasLabel || candidate.profileDisks.contains(other.name.value.description) {
        return DiskError(reason: "is disk \(other.name.value) of the profile", help: otherDiskHelp)
      }
    }
    if candidate.disk.bytes < steps.minimumDiskBytes {
      return DiskError(
        reason:
          "is too small: it has \(candidate.disk.bytes) bytes, and disk \(lostDisk.name.value) needs \(steps.minimumDiskBytes)",
        help: "use a larger disk"
      )
    }
    if candidate.sectorBytes > steps.maximumSectorBytes {
      return DiskError(
        reason:
          "has sectors of \(candidate.sectorBytes) bytes, and the arrays have \(steps.maximumSectorBytes)",
        help: "use a disk with the same sector size, or reformat it, for example with `nvme format`"
      )
    }
    guard resumedDiskName == nil, !mayErase, !candidate.contents.isEmpty else { return nil }
    return DiskError(
      reason: "is not empty: it has \(candidate.contentList)",
      help: "if nothing on it is needed, run `\(suggestions.retry) --erase`"
    )
  }

  /// Returns the finding that tells the operator why the new disk cannot be used.
  func report(for error: DiskError) -> Report {
    node.finding(
      ArrayRules.unfitDisk,
      message: terminalSafe("cannot take /dev/\(candidate.disk.name), which \(error.reason)"),
      help: terminalSafe(error.help))
  }
}
