internal import BundleEmission
internal import Bundles
internal import FleetModel
internal import NodeConnections

/// Decides what a NixOS node lacks of its data, and applies `--restore` and `--start-empty`. On other systems, the installer
/// does that.
struct NixOSData: Sendable {
  /// The directories and databases that the node lacks, including those whose files the operator sets aside.
  let missing: [String]
  /// The directories whose files make room for the restore.
  let directoriesToSetAside: [String]
  /// The reasons why the node must not go on with the operator's options.
  let refusals: [NodeRefusal]

  init(_ state: RestorableDataState, of profile: Node, options: DeploymentOptions) {
    let usedNames = profile.services.flatMap { $0.dataDirectories + $0.startedUnits }
    let unfinished = state.unfinished.filter { usedNames.contains($0) && !state.missing.contains($0) }
    let keptMountPoints = profile.disk?.keptMountPoints ?? []
    let unknownDirectories = state.occupied.filter { directory in
      !keptMountPoints.contains { (directory + "/").hasPrefix($0 + "/") }
    }
    directoriesToSetAside = unknownDirectories.filter(options.directoriesToSetAside.contains)
    missing = state.missing + unfinished + directoriesToSetAside

    switch options.dataChoice {
    case nil:
      refusals = Self.refusals(forMissing: missing + state.occupied)
    case .startEmpty:
      refusals = []
    case .restore:
      let keepsFiles = options.skippedRules.contains(NodeRule.occupiedData.rawValue)
      let obstacles = unknownDirectories.filter { !keepsFiles && !options.directoriesToSetAside.contains($0) }
      // No task of this release could finish these restores.
      refusals = Self.refusals(forMissing: unfinished) + obstacles.map(Self.refusal(forOccupied:))
    }
  }

  /// Returns the names of the directories and databases that a node's restore tasks bring back.
  static func restorableNames(on node: Node) -> [String] { node.restoreScopes.flatMap(\.data).map(\.name) }

  private static func refusals(forMissing names: [String]) -> [NodeRefusal] {
    guard !names.isEmpty else { return [] }
    let message = "the data of \(names.joined(separator: ", ")) has not been restored on this node"
    return [NodeRefusal(.lackingData, message)]
  }

  private static func refusal(forOccupied directory: String) -> NodeRefusal {
    NodeRefusal(
      .occupiedData, "it has files that no restore has put there, so its backup would not be restored",
      subject: directory)
  }
}
