/// The units of a node, and what a change of a file does to them. `diff`, the plan of a rollout and the node all ask here.
public struct UnitTable: Sendable {
  /// What happens to units, by the names that they run under, in order.
  public struct Effect: Hashable, Sendable {
    /// They restart, or start if they did not run.
    public var restarts: [String] = []
    public var reloads: [String] = []

    public init() {}
  }

  public let units: [BundleManifest.Unit]
  private var readers: [String: [String]] = [:]
  private var dependants: [String: [String]] = [:]

  public init(_ units: [BundleManifest.Unit]) {
    self.units = units
    for unit in units {
      for path in unit.conduct?.reads ?? [] { readers[path, default: []].append(unit.name) }
      for required in unit.conduct?.requires ?? [] { dependants[required, default: []].append(unit.name) }
    }
  }

  /// Unit files whose units read a file of the release. Paths are relative to the root.
  public func readers(of path: String) -> [String] {
    BundleManifest.parents(of: path).flatMap { readers[$0 + "/"] ?? [] } + (readers[path] ?? [])
  }

  /// What happens when these files change.
  public func effect(ofChanging paths: [String]) -> Effect { effect(on: paths.flatMap { readers(of: $0) }) }

  /// What happens when these unit files, or what they read, change: systemd also restarts what requires them.
  public func effect(on changed: [String]) -> Effect {
    let direct = Set(changed)
    var reached = direct
    var waiting = units.filter { direct.contains($0.name) && $0.role != .firewall }.map { $0.name }
    while let name = waiting.popLast() {
      waiting += (dependants[name] ?? []).filter { reached.insert($0).inserted }
    }
    let touched = units.filter { $0.isEnabled && reached.contains($0.name) }
    var effect = Effect()
    effect.restarts = touched.filter { $0.role != .firewall }.flatMap { $0.startedNames }.sorted()
    effect.reloads = touched.filter { $0.role == .firewall }.flatMap { $0.startedNames }.sorted()
    return effect
  }
}
