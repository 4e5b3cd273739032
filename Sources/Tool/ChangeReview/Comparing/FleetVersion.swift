internal import Diagnostics
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
internal import UnitInspection

/// A fleet in one copy, with what `imagegen check` says of it without a store and without today's date.
struct FleetVersion {
  let directory: String
  /// As fleet.yaml gives it; `nil` in other tools' files of that name.
  let name: String?
  /// As `FLEET/NODE`.
  let nodes: Set<String>
  let findings: [Finding]
  /// Its profiles, and the directories with its payloads or its own flake.
  let inputs: [String]
  /// `nil` where it does not pass.
  let part: FleetSelection.Part?
  let registry: SourceRegistry

  /// `nil` for a base, which is reviewed with the fleets that use it.
  init?(_ directory: String, in tree: Snapshot, places: FleetPlaces) throws(CommandFailure) {
    let version: FleetVersion? = try HostWorkspace(tree.top).enter { () throws(CommandFailure) in
      try FleetVersion(loading: directory, in: tree, places: places)
    }
    guard let version else { return nil }
    self = version
  }

  private init?(loading directory: String, in tree: Snapshot, places: FleetPlaces) throws(CommandFailure) {
    var files = SourceRegistry()
    let profiles = ProfileLoader.load(folder: tree.place(of: directory), registry: &files).value
    if let profiles, !FleetFinder.users(ofBase: profiles).isEmpty { return nil }
    let selection = try FleetSelection(
      profiles: tree.place(of: directory), operands: [], places: places.project(of: directory, in: tree))
    var report = selection.report
    for part in selection.parts { report.merge(FleetChecking.report(on: part.nodes, in: part.context)) }
    let title = profiles?.name ?? directory.fileName
    (self.directory, name, registry) = (directory, profiles?.name, selection.registry)
    nodes = Set(profiles?.nodes.map { "\(title)/\($0.name)" } ?? [])
    findings = Finding.all(in: report, registry: selection.registry, of: tree, fleet: title)
    inputs =
      [directory]
      + (files.paths + (profiles?.payloads ?? []) + [profiles?.ownFlake?.value].compactMap { $0 })
      .map(tree.path(of:))
    part = report.hasErrors ? nil : selection.parts.first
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
