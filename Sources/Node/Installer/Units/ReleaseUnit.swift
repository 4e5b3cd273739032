internal import Bundles
internal import InstallerCalls

/// A unit of a release, or one instance of a template. It is a class, because copying it would enlarge the program.
final class ReleaseUnit {
  typealias Conduct = BundleManifest.Unit.Conduct

  /// The name under which systemd runs the unit.
  let name: String
  /// The unit's entry in the manifest, which the instances of a template share.
  let definition: BundleManifest.Unit
  /// The unit's role, dependencies and timeouts.
  let conduct: Conduct

  private init(name: String, definition: BundleManifest.Unit, conduct: Conduct) {
    self.name = name
    self.definition = definition
    self.conduct = conduct
  }

  var role: BundleManifest.Unit.Role { conduct.role }

  /// Whether the unit works, or starts other units, until it is stopped.
  var keepsRunning: Bool { [.daemon, .timer, .socket].contains(role) }

  /// Returns the units that a boot would start, sorted by name. `unitFiles` has the contents of their files, by path.
  static func enabledUnits(of manifest: BundleManifest, unitFiles: [String: [UInt8]]) -> [ReleaseUnit] {
    let units = manifest.units.filter { $0.isEnabled }.flatMap { definition -> [ReleaseUnit] in
      let path = NodePaths.unitDirectory + definition.name
      let conduct = definition.conduct ?? parseConduct(of: definition, from: unitFiles[path] ?? [])
      return definition.startedNames.map { ReleaseUnit(name: $0, definition: definition, conduct: conduct) }
    }
    return units.sorted { $0.name < $1.name }
  }

  /// Returns whether this unit has to wait for the other one.
  ///
  /// For a first-boot step only requirements count: the last one is ordered after all services, but waits by itself.
  func startsAfter(_ other: ReleaseUnit) -> Bool {
    let predecessors = role == .step ? conduct.requires : conduct.after
    return predecessors.contains(other.definition.name) || predecessors.contains(other.name)
  }

  /// Reads a unit's role, ordering and timeouts from its file, because manifests of imagegen 0.1.0 do not have them.
  private static func parseConduct(of definition: BundleManifest.Unit, from unitFile: [UInt8]) -> Conduct {
    let isJob = definition.role == .daemon && UnitText.values(of: "Type", in: unitFile).last == "oneshot"
    var conduct = Conduct(isJob ? .job : definition.role)
    conduct.after = UnitText.values(of: "After", in: unitFile)
    conduct.startSeconds = parseSeconds(forKey: "TimeoutStartSec", in: unitFile)
    conduct.stopSeconds = parseSeconds(forKey: "TimeoutStopSec", in: unitFile)
    return conduct
  }

  /// Returns a setting such as `90s` as a number, up to the longest wait, or 0 if it is missing or has another form.
  private static func parseSeconds(forKey key: String, in unitFile: [UInt8]) -> Int {
    guard let value = UnitText.values(of: key, in: unitFile).last, value.hasSuffix("s") else { return 0 }
    return min(Int(UInt32(value.dropLast()) ?? 0), Conduct.longestWait)
  }
}

extension [ReleaseUnit] {
  var names: [String] { map { $0.name } }

  /// The time that the units may take to stop one after another.
  var stopSeconds: Int {
    Swift.min(reduce(0) { $0 + $1.conduct.stopSeconds }, ReleaseUnit.Conduct.longestWait)
  }
}
