import Bundles
import FleetModel

/// The units of a bundle with what the node must know to enable, restart and watch them.
struct BundleUnits {
  let node: Node
  let table: UnitTable

  /// A row for each unit file that the manifest lists.
  func units(in manifest: BundleManifest) -> [BundleManifest.Unit] {
    let paths = Set(manifest.files.map(\.path) + manifest.secrets.map(\.path))
    let sizes = Self.sizes(of: paths)
    var services: [String: Service] = [:]
    for service in node.services where !service.isFilesOnly { services[service.unitFileName] = service }
    return table.units.filter { row in
      paths.contains(
        ReleaseChange.unitFolder + (row.isExisting ? BundleManifest.Unit.dropIn(of: row.name) : row.name))
    }.map { row in
      var row = row
      let reads = (row.conduct?.reads ?? []).filter(paths.contains)
      row.conduct?.reads = Self.shortened(reads, among: sizes)
      row.live = (services[row.name]?.health.live).map(BundleManifest.Probe.init)
      row.ready = (services[row.name]?.health.ready).map(BundleManifest.Probe.init)
      row.leader = (services[row.name]?.health.leader).map(BundleManifest.Probe.init)
      return row
    }
  }

  /// Names a directory in place of its files if a unit reads all of them and they are many: a manifest's size is limited, and
  /// a payload may have thousands.
  private static func shortened(_ reads: [String], among all: [String: Int]) -> [String] {
    let many = 8
    guard reads.count >= many else { return reads }
    let own = sizes(of: reads)
    let names = reads.map { path in
      BundleManifest.parents(of: path).first { own[$0] == all[$0] && own[$0] ?? 0 >= many }.map { $0 + "/" }
        ?? path
    }
    return Set(names).sorted()
  }

  /// How many of the paths are below each directory.
  private static func sizes(of paths: some Sequence<String>) -> [String: Int] {
    paths.flatMap(BundleManifest.parents).reduce(into: [:]) { $0[$1, default: 0] += 1 }
  }
}
