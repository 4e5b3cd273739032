internal import Diagnostics
internal import Host

/// The settings and the units that a run of the linter reads.
struct LintInput {
  let setup: LintSetup
  let selection: UnitSelection
  /// Where the units are, with the names from `installed-as` but without the inferred ones.
  let places: UnitPlaces
  let inferred: InferredNames

  /// - Parameter requested: Where the units are, which is usually what the request says.
  init(_ request: LintRequest, reading requested: UnitPlaces, registry: SourceRegistry) throws(CommandFailure)
  {
    var registry = registry
    var setup = try LintSetup(request, &registry)
    var places = requested
    places.installedAs = setup.installedAs
    places.wantsCompanions = true
    places.takesFleets = true
    self.places = places
    inferred = InferredNames(for: places.tree.map { [$0] } ?? places.paths, besides: setup.installedAs)
    places.installedAs.merge(inferred.names) { configured, _ in configured }
    selection = try UnitSelection(places, registry: registry)
    setup.point(into: selection.registry, from: places.tree ?? places.paths.first ?? places.root ?? ".")
    if let root = places.root {
      setup.know(RootSurvey.files(of: root, isWhole: !places.isPackage, selection))
    }
    self.setup = setup
  }
}
