internal import Encodings
public import FleetModel
internal import Host
public import NetbootEmission

/// `state/machines.json`: what machines said of themselves. It changes with every boot, so it is not in a generation.
extension BootRoot {
  private var sightingsFile: String { path + "/state/machines.json" }

  /// A damaged file counts as empty: the next reports fill it again.
  public var sightings: [MACAddress: Sighting] {
    let bytes = (try? HostFile.read(sightingsFile, limit: 256 << 20)) ?? []
    let json = try? JSONReader.parse(bytes, limits: JSONLimits(bytes: 256 << 20, depth: 8))
    let all = (json?["machines"]?.elements ?? []).compactMap(Sighting.init(json:))
    return Dictionary(all.map { ($0.mac, $0) }) { $1 }
  }

  /// Keeps the newest 10,000.
  public func keep(_ sightings: [MACAddress: Sighting]) throws(BootRootError) {
    guard sightings != self.sightings else { return }
    let newest = sightings.values.sorted { ($0.time, $0.mac) > ($1.time, $1.mac) }.prefix(10_000)
    let document = JSONValue.object(["version": .integer(1), "machines": .array(newest.map(\.json))])
    try BootRootError.host { () throws(HostError) in
      try HostFile.write(document.pretty, to: sightingsFile, mode: 0o644)
    }
  }

  /// Forgets what was seen of machines that are retired or replaced, which would otherwise be listed as unknown.
  func retireSightings(of former: BootPlan, notIn plan: BootPlan) throws(BootRootError) {
    var gone = Set(former.machines.lazy.flatMap(\.cards).map(\.mac))
    gone.subtract(plan.machines.lazy.flatMap(\.cards).map(\.mac))
    guard !gone.isEmpty else { return }
    var sightings = sightings
    for mac in gone { sightings[mac] = Sighting(retiring: mac, at: HostClock.secondsSince1970) }
    try keep(sightings)
  }
}
