internal import Artifacts
internal import Diagnostics
internal import Digests
internal import DiskPlanning
internal import FleetModel
internal import SystemdUnits

/// A resolved and planned node, which is what each generator in `ArtifactCatalogue` works from.
struct NodeDraft {
  let node: Node
  let fleet: Fleet
  /// The plan of the node's disks, or `nil` if it has no layout.
  let plan: DiskPlan?
  let shape: UnitShape
  /// The same units, together with the drop-ins of the node's existing units.
  let shapeWithDropIns: UnitShape
  /// The digest of everything that the node's files are made from.
  let inputs: SHA256Digest
  let environment: BuildEnvironment
  /// The files that were generated so far. Later outputs, such as the bundle, are made from them.
  var artifacts: [Artifact] = []
  /// The findings so far, which the node's report shows.
  var findings: Report = .init()

  var units: [UnitFile] { shape.units }

  /// Returns the files that were generated so far below one of the node's directories.
  func artifacts(below directory: String) -> [Artifact] {
    let prefix = directory + "/"
    return artifacts.filter { $0.path.description.hasPrefix(prefix) }
  }
}
