public import Diagnostics
internal import DiskPlanning
internal import Encodings
internal import FleetModel
public import NodeConnections
internal import NodeUnits
internal import RolloutPlanning

/// The file systems of a node's data disks that are not mounted.
public struct MissingDisks {
  /// The mount points of the missing file systems.
  public let mountPoints: [String]

  private let node: FleetNode
  private let fstabMountPoints: [String]
  private let suggestions: CommandSuggestions

  /// Finds the data disks in a node's profile that the node has not mounted.
  public init(_ node: FleetNode, answer: NodeAnswer, suggestions: CommandSuggestions) {
    self.node = node
    self.suggestions = suggestions
    fstabMountPoints = answer.fstabPlaces
    // The hosts of a lab have no disks.
    mountPoints = DataDisks(node.profile).mounts.map(\.place).filter {
      !answer.mountPoints.contains($0) && (!node.isInLab || answer.fstabPlaces.contains($0))
    }
  }

  /// Returns a finding for each data disk that is not mounted.
  ///
  /// - Parameter isForRollout: Whether a disk that no service uses is only a warning.
  public func report(isForRollout: Bool = false) -> Report {
    var report = Report()
    for mountPoint in mountPoints {
      let serviceNames = node.profile.services.filter { $0.dataMounts(on: node.profile).contains(mountPoint) }
        .map(\.name.value.description)
      let message =
        "has not mounted its data disk at \(mountPoint)"
        + (serviceNames.isEmpty ? "" : ", used by \(serviceNames.abridged())")
      let mountCommand = suggestions.command(
        running: "systemctl start " + shellWord(mountPoint), on: node.name.description)
      // A host that lacks the entry was set up in another way, and its services do not wait for the disk.
      let isInFstab = fstabMountPoints.contains(mountPoint)
      report.merge(
        node.finding(
          ArrayRules.missingDisk, message: message,
          help: isInFstab
            ? "connect, unlock or repair the disk, then run `\(mountCommand)`"
            : "add \(mountPoint) to /etc/fstab on the node, or take the disk out of the profile",
          severity: isInFstab && !(isForRollout && serviceNames.isEmpty) ? nil : .warning))
    }
    return report
  }
}
