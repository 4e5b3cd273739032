public import Diagnostics
internal import FleetModel
internal import ProgramSources

extension FleetContext {
  /// The syntax errors in the Nix modules of the nodes that were resolved so far. Nix parses them all in one run.
  public var moduleSyntaxFindings: Report { ownModules.syntaxFindings }

  /// The files and directories from which the fleet is made, or `nil` if any file of the repository may count.
  ///
  /// A build step follows the whole repository, and a flake may read any file around it.
  public var inputPaths: [String]? {
    let hasLocalFlake =
      profiles.ownFlake != nil || fleet.inputs.values.contains { $0.source.relativePath != nil }
    guard !hasLocalFlake, !sources.hasBuildSteps else { return nil }
    return profiles.folders.map(\.path) + profiles.payloads + sources.sourcePaths
  }
}
