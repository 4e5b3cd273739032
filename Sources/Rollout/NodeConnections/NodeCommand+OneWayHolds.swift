public import Bundles

extension NodeCommand {
  /// The command that lets every release of a node start its units again.
  public static var liftingOneWayHolds: NodeCommand {
    NodeCommand(script: Resource.holdUnits, arguments: [OneWayHold.fileName])
  }

  /// Returns the command that places holds on a node, or `nil` if there are none.
  public static func placing(_ holds: [OneWayHold]) -> NodeCommand? {
    guard !holds.isEmpty else { return nil }
    return NodeCommand(
      script: Resource.holdUnits, arguments: [OneWayHold.fileName] + holds.flatMap { [$0.unit, $0.dropIn] })
  }
}

extension OneWayHold {
  /// The text of the drop-in. Its condition uses only the shell, because a unit of NixOS has few programs on its path.
  fileprivate var dropIn: String {
    let activeRelease = release.hasPrefix("/") ? "/run/current-system" : "/etc/imagegen/current"
    let message = "held, because this program is from before the one-way task \(task)"
    return """
      # Written by imagegen.
      [Unit]
      \(line)
      [Service]
      ExecCondition=+/bin/sh -c 'cd -P \(activeRelease) || exit 0; case $$PWD in *\(release)*) echo \(message); exit 1;; esac'

      """
  }
}

extension NodeAnswer {
  /// The holds that keep the node's active release from starting units.
  public var activeOneWayHolds: [OneWayHold] { oneWayHolds.filter { $0.release == status?.release?.digest } }
}
