public import FleetModel

/// Where a user finds an output, as a row of the table that `build` prints.
public struct OutputLocation: Sendable {
  /// The directory that a location's path is relative to.
  enum Base: Sendable {
    case fleetDirectory, nodeDirectory
  }

  /// What the table calls the output.
  public let title: String
  let path: String
  let base: Base
  /// Rows are printed in ascending order of this number.
  let row: Int

  /// Returns the locations of those of `outputs` that have one, in the order in which `build` prints them.
  public static func locations(of outputs: Set<Output>) -> [OutputLocation] {
    ArtifactCatalogue.entries
      .filter { $0.output.map(outputs.contains) ?? false }
      .compactMap(\.location)
      .sorted { $0.row < $1.row }
  }

  /// Returns the output's whole path, given the directories of its fleet and of its node.
  public func path(fleetDirectory: String, nodeDirectory: String) -> String {
    switch base {
    case .fleetDirectory: fleetDirectory + "/" + path
    case .nodeDirectory: nodeDirectory + "/" + path
    }
  }
}
