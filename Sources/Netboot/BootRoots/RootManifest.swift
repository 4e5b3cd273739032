internal import Encodings
internal import Host
internal import NetbootEmission

/// The `manifest.json` of a generation.
struct RootManifest {
  /// The format that is written. All earlier ones are read.
  static let latestVersion: Int = 3

  let json: JSONValue
  private(set) var plan: BootPlan

  var version: Int { json["version"]?.number ?? 0 }

  /// `nil` if there is none, or none that this version understands.
  init?(of number: Int, in root: String) throws(HostError) {
    guard let bytes = try BootRoot.read("manifest.json", of: number, in: root),
      let json = try? JSONReader.parse(bytes, limits: JSONLimits(bytes: 256 << 20, depth: 64)),
      (1...Self.latestVersion).contains(json["version"]?.number ?? 0),
      let plan = json["plan"].flatMap(BootPlan.init(json:))
    else { return nil }
    (self.json, self.plan) = (json, plan)
  }

  /// That of the generation that serves. In the first format, an order hides that its machine was marked as installed,
  /// which the generation before the order still says.
  init?(serving number: Int, in root: String) throws(HostError) {
    try self.init(of: number, in: root)
    guard version == 1 else { return }
    var armed: [Int] = plan.machines.indices.filter {
      plan.machines[$0].state == .armed && plan.machines[$0].history.content == .unknown
    }
    for earlier in stride(from: number - 1, to: 0, by: -1) {
      guard !armed.isEmpty, let then = try RootManifest(of: earlier, in: root)?.plan else { break }
      armed = armed.filter { index in
        let state: BootState? = then.machine(plan.machines[index].node, in: plan.machines[index].fleet)?.state
        if state == .installed { plan.machines[index].recallInstallation() }
        return state == .armed
      }
    }
  }
}
