internal import Artifacts
internal import BundleEmission
internal import Bundles
internal import Diagnostics
internal import Digests
internal import DiskPlanning
internal import FleetModel
internal import NixEmission
internal import NodeDescriptions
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
  /// The units as the installer and the description know them.
  let unitTable: UnitTable
  /// The digest of everything that the node's files are made from.
  let inputs: SHA256Digest
  let environment: BuildEnvironment
  /// Who can reach the node. A check does without it.
  let release: ReleaseDescription?
  /// The Nix modules of a NixOS node, once its other files are generated.
  var nixModules: NodeModules?
  /// The files that were generated so far. Later outputs, such as the bundle, are made from them.
  var artifacts: [Artifact] = []
  /// The findings so far, which the node's report shows.
  var findings: Report = .init()

  var units: [UnitFile] { shape.units }

  /// The bytes of the file that the node's `hardware` was read from.
  var hardwareReport: [UInt8]? { node.hardware.flatMap { environment.text($0.path.value) } }

  /// Returns the Nix modules, which write the same bytes as the configuration files that were generated so far.
  func makeNixModules() -> NodeModules {
    var contents: [TargetPath: [UInt8]] = [:]
    for artifact in artifacts(below: "files") {
      guard case .bytes(let bytes) = artifact.content,
        let path = BundleContents.path(onNodeOf: artifact.path.description)
      else { continue }
      contents[path] = bytes
    }
    return NodeModules(
      for: node, of: fleet, plan: plan, units: units, contents: contents, shared: environment.services)
  }

  /// Returns the files that were generated so far below one of the node's directories.
  func artifacts(below directory: String) -> [Artifact] {
    let prefix = directory + "/"
    return artifacts.filter { $0.path.description.hasPrefix(prefix) }
  }
}
