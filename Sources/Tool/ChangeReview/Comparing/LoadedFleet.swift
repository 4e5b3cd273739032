internal import Diagnostics
internal import Host
internal import Pipeline
internal import Profiles
internal import ProgramSources
internal import UnitInspection

/// A fleet in one copy of the repository, before its nodes are checked.
struct LoadedFleet: Sendable {
  let directory: String
  let tree: Snapshot
  let profiles: ProfileSet?
  /// The loaded fleet, or `nil` if its files are too broken.
  let part: FleetSelection.Part?
  let registry: SourceRegistry
  let report: Report

  /// Returns `nil` for a base, which is reviewed with the fleets that use it.
  static func load(_ directory: String, in tree: Snapshot, places: FleetPlaces) throws(CommandFailure)
    -> LoadedFleet?
  {
    try HostWorkspace(tree.top).enter { () throws(CommandFailure) in
      let place = tree.place(of: directory)
      let hasNodes = tree.files.contains { $0.hasPrefix(directory.child("nodes") + "/") }
      var registry = SourceRegistry()
      let readProfiles = { ProfileLoader.load(folder: place, registry: &registry).value }
      if !hasNodes, let base = readProfiles(), !FleetFinder.users(ofBase: base).isEmpty { return nil }
      let selection = try FleetSelection(
        profiles: place, operands: [], places: places.project(of: directory, in: tree))
      return LoadedFleet(
        directory: directory, tree: tree, profiles: selection.parts.first?.context.profiles ?? readProfiles(),
        part: selection.parts.first, registry: selection.registry, report: selection.report)
    }
  }

  /// Returns whether the fleet is certain to be the same in both copies, because nothing that it reads has changed.
  func isUnaffected(by trees: TreePair) -> Bool {
    guard !report.hasErrors, let inputs = part?.context.inputPaths?.map(tree.path(of:)) else { return false }
    // These decide which files a source has, and which findings count.
    let settings = [".gitignore", ".gitattributes", LintConfiguration.fileName]
    // A link may lead to any file, and an input may lie behind one.
    let links = trees.base.linkPaths + trees.head.linkPaths
    return !trees.changed.contains { settings.contains($0.fileName) }
      && !(trees.changed + links).contains { path in
        inputs.contains { path.isWithin($0) || $0.isWithin(path) }
      }
      && (links.isEmpty || part?.context.sources.sourcePaths.isEmpty == true)
  }
}
