internal import Diagnostics
internal import Host
public import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// The units that are read with a file or a directory, for an editor.
public struct UnitNeighbours {
  /// The unit that the file is, becomes or is a drop-in for.
  public let unit: UnitName?
  /// Also known for a drop-in of all units of a type.
  public let type: UnitType?
  public let isDropIn: Bool
  private let hosts: [HostUnits]

  /// - Parameter path: Absolute.
  public init(of path: String) {
    var places = UnitPlaces(profiles: "")
    places.paths = [path]
    var registry = SourceRegistry()
    places.installedAs = (try? LintSetup(LintRequest(places), &registry))?.installedAs ?? [:]
    hosts = (try? UnitSelection(places))?.hosts ?? []
    let read = hosts.flatMap { host in host.files.entries.filter { host.file(of: $0.source) == path } }
    // A half-typed file may not be read as a unit yet.
    let parts = (read.first?.path ?? Self.expectedPath(of: path)).split(separator: "/")
    isDropIn = parts.count == 2
    let owner = String(parts.first?.dropLast(parts.count == 2 ? ".d".count : 0) ?? "")
    unit = UnitName(owner)
    type = unit?.type ?? (parts.count == 2 ? UnitType(rawValue: owner) : nil)
  }

  /// The units that were read, in order.
  public var names: [String] {
    Set(hosts.flatMap { $0.set.units.filter(\.hasFile).map(\.name.description) }).sorted()
  }

  /// The units that systemd ships.
  public var stockNames: [String] { (hosts.first?.stock ?? .standard).names }

  /// The files of a unit, of its template, or of the unit that it is an alias of.
  public func files(of name: UnitName) -> [String] {
    let found = hosts.compactMap { host -> String? in
      let set = host.set
      let indices = [name, name.template].compactMap { $0.flatMap { set.index(of: $0.description) } }
      // An instance that has only drop-ins of its own is still defined by its template.
      let fragments = indices.flatMap { set.units[$0].fragments }
      return fragments.first { UnitName($0.path) != nil }?.span.flatMap { host.file(of: $0.source) }
    }
    return Set(found).sorted()
  }

  /// What a file is called below its directory of units.
  private static func expectedPath(of path: String) -> String {
    let parts = path.split(separator: "/").map(String.init)
    let (name, directory) = (parts.last ?? "", parts.dropLast().last ?? "")
    if directory.hasSuffix(".d"), UnitSourceNames.isDropIn(name) { return directory + "/" + name }
    return UnitSourceNames.variant(name)?.unit.description ?? name
  }
}
