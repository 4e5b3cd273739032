internal import Building
internal import Diagnostics
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
internal import UnitInspection

/// A fleet in one copy, with what `imagegen check` says of it without a store and without today's date.
struct FleetVersion: Sendable {
  let directory: String
  /// As fleet.yaml gives it; `nil` in other tools' files of that name.
  let name: String?
  /// As `FLEET/NODE`.
  let nodes: Set<String>
  let findings: [Finding]
  /// Its profiles, and the directories with its payloads or its own flake.
  let inputs: [String]
  /// `nil` where it does not pass.
  let described: DescribedFleet?
  let hasOwnFlake: Bool

  /// Checks and describes the nodes.
  init(_ loaded: LoadedFleet) {
    let (tree, profiles) = (loaded.tree, loaded.profiles)
    let title = profiles?.name ?? loaded.directory.fileName
    let workspace = HostWorkspace(tree.top)
    let described = workspace.enter { loaded.part.map(DescribedFleet.init) }
    var report = loaded.report
    report.merge(described?.report ?? Report())
    (directory, name) = (loaded.directory, profiles?.name)
    nodes = Set(profiles?.nodes.map { "\(title)/\($0.name)" } ?? [])
    findings = workspace.enter { Finding.all(in: report, registry: loaded.registry, of: tree, fleet: title) }
    inputs =
      [loaded.directory]
      + (loaded.registry.paths + (profiles?.payloads ?? []) + [profiles?.ownFlake?.value].compactMap(\.self))
      .map(tree.path(of:))
    hasOwnFlake = profiles?.ownFlake != nil
    self.described = report.hasErrors ? nil : described
  }

  var firstError: Finding? { findings.first { $0.diagnostic.severity == .error } }

  /// The generated units of some nodes, by `FLEET/NODE`.
  func hosts(_ nodes: [String], in tree: Snapshot) throws(CommandFailure) -> (
    hosts: [String: HostUnits], registry: SourceRegistry
  ) {
    var places = UnitPlaces(profiles: tree.place(of: directory))
    places.nodes = nodes
    let selection = try HostWorkspace(tree.top).enter { () throws(CommandFailure) in try UnitSelection(places)
    }
    let named = selection.allHosts.map { ((name ?? "").child($0.nodeName ?? ""), $0) }
    return (Dictionary(named) { first, _ in first }, selection.registry)
  }
}
