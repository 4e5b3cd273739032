public import Diagnostics
internal import DiskPlanning
internal import Encodings
internal import FleetModel
public import NodeConnections
internal import NodeUnits
internal import RolloutPlanning

/// The file systems of a node's data disks that are not mounted.
public struct MissingDisks {
  /// Their mount points.
  public let mountPoints: [String]

  private let node: FleetNode
  private let inFstab: [String]
  private let suggestions: CommandSuggestions

  public init(_ node: FleetNode, answer: NodeAnswer, suggestions: CommandSuggestions) {
    (self.node, self.inFstab, self.suggestions) = (node, answer.fstabPlaces, suggestions)
    // The hosts of a lab have no disks.
    mountPoints = DataDisks(node.profile).mounts.map(\.place).filter {
      !answer.mountPoints.contains($0) && (!node.isInLab || answer.fstabPlaces.contains($0))
    }
  }

  /// - Parameter isForRollout: Whether a disk that no service uses is only a warning.
  public func report(isForRollout: Bool = false) -> Report {
    var report: Report = Report()
    for place in mountPoints {
      let users: [String] = node.profile.services.filter { $0.dataMounts(on: node.profile).contains(place) }
        .map(\.name.value.description)
      let message: String =
        "has not mounted its data disk at \(place)" + (users.isEmpty ? "" : ", used by \(users.abridged())")
      let mount: String = suggestions.command(
        running: "systemctl start " + shellWord(place), on: node.name.description)
      // A host that lacks the line was set up in another way, and its services do not wait for the disk.
      let isAwaited: Bool = inFstab.contains(place)
      report.merge(
        node.finding(
          ArrayRules.missingDisk, message: message,
          help: isAwaited
            ? "connect, unlock or repair the disk, then run `\(mount)`"
            : "add \(place) to /etc/fstab on the node, or take the disk out of the profile",
          severity: isAwaited && !(isForRollout && users.isEmpty) ? nil : .warning))
    }
    return report
  }
}
