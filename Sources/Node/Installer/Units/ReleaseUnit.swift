internal import InstallerCalls
internal import Bundles

/// A unit of a release under a name that it runs with. A class, as copies would make the program larger.
final class ReleaseUnit {
  let name: String
  /// Its row in the manifest, which the instances of a template share.
  let definition: BundleManifest.Unit
  let conduct: BundleManifest.Unit.Conduct

  private init(_ name: String, _ row: BundleManifest.Unit, _ conduct: BundleManifest.Unit.Conduct) {
    (self.name, self.definition, self.conduct) = (name, row, conduct)
  }

  var role: BundleManifest.Unit.Role { conduct.role }
  /// Whether it works, or starts others, until it is stopped.
  var keepsRunning: Bool { [.daemon, .timer, .socket].contains(role) }

  /// The units that a boot would start, in order of name.
  ///
  /// - Parameter texts: The unit files, by path.
  static func enabledUnits(of manifest: BundleManifest, unitFiles texts: [String: [UInt8]]) -> [ReleaseUnit] {
    manifest.units.filter { $0.isEnabled }.flatMap { row -> [ReleaseUnit] in
      let conduct = row.conduct ?? conduct(of: row, texts[NodePaths.unitDirectory + row.name] ?? [])
      return row.startedNames.map { ReleaseUnit($0, row, conduct) }
    }.sorted { $0.name < $1.name }
  }

  /// Releases of imagegen 0.1.0 have it only in their units.
  private static func conduct(of row: BundleManifest.Unit, _ text: [UInt8]) -> BundleManifest.Unit.Conduct {
    let seconds = { (key: String) -> Int in
      guard let value = UnitText.values(of: key, in: text).last, value.hasSuffix("s") else { return 0 }
      return min(Int(UInt32(value.dropLast()) ?? 0), BundleManifest.Unit.Conduct.longestWait)
    }
    let isJob = row.role == .daemon && UnitText.values(of: "Type", in: text).last == "oneshot"
    var conduct = BundleManifest.Unit.Conduct(isJob ? .job : row.role)
    conduct.after = UnitText.values(of: "After", in: text)
    (conduct.startSeconds, conduct.stopSeconds) = (seconds("TimeoutStartSec"), seconds("TimeoutStopSec"))
    return conduct
  }

  /// Whether it has to wait for the other one. The last step of a boot is ordered after all services, and waits by itself.
  func startsAfter(_ other: ReleaseUnit) -> Bool {
    let earlier = role == .step ? conduct.requires : conduct.after
    return earlier.contains(other.definition.name) || earlier.contains(other.name)
  }
}

extension [ReleaseUnit] {
  var names: [String] { map { $0.name } }

  /// How long they may take to stop, one after another.
  var stopSeconds: Int {
    Swift.min(reduce(0) { $0 + $1.conduct.stopSeconds }, BundleManifest.Unit.Conduct.longestWait)
  }
}
