internal import Diagnostics
internal import Host
internal import UnitGraphs
internal import UnitLint

/// The settings and the units that a run of the linter reads.
struct LintInput {
  let setup: LintSetup
  let selection: UnitSelection
  /// Where the units are, with the names from `installed-as` but without the inferred ones.
  let places: UnitPlaces
  let inferred: InferredNames
  /// The root of a file system that was read, unless it is a built NixOS system.
  let root: String?

  /// - Parameter requested: Where the units are, which is usually what the request says.
  init(_ request: LintRequest, reading requested: UnitPlaces, registry: SourceRegistry) throws(CommandFailure)
  {
    var registry = registry
    var setup = try LintSetup(request, &registry)
    var places = requested
    places.installedAs = setup.installedAs
    places.wantsCompanions = true
    places.takesFleets = true
    if setup.settings.isVersionGiven { places.systemdVersion = SystemdVersion(setup.settings.systemdVersion) }
    self.places = places
    inferred = InferredNames(for: places.tree.map { [$0] } ?? places.paths, besides: setup.installedAs)
    places.installedAs.merge(inferred.names) { configured, _ in configured }
    places.filesOfUsers = inferred.filesOfUsers
    selection = try UnitSelection(places, registry: registry)
    setup.point(into: selection.registry, from: places.tree ?? places.paths.first ?? places.root ?? ".")
    root = selection.hosts.contains { $0.system?.directory == requested.root } ? nil : requested.root
    if let root {
      setup.know(RootSurvey.files(of: root, isWhole: !places.isPackage, selection))
    }
    self.setup = setup
  }
}
