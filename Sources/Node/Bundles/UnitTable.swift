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
  private var reloaders: [String: [String]] = [:]
  private var dependants: [String: [String]] = [:]

  public init(_ units: [BundleManifest.Unit]) {
    self.units = units
    for unit in units {
      for path in unit.conduct?.reads ?? [] { readers[path, default: []].append(unit.name) }
      for path in unit.conduct?.reloads ?? [] { reloaders[path, default: []].append(unit.name) }
      for required in unit.conduct?.requires ?? [] { dependants[required, default: []].append(unit.name) }
    }
  }

  /// Unit files whose units read a file of the release. Paths are relative to the root.
  public func readers(of path: String) -> [String] {
    BundleManifest.parents(of: path).flatMap { readers[$0 + "/"] ?? [] } + (readers[path] ?? [])
  }

  /// Whether a reload is enough for a unit file when a file changes.
  public func reloads(_ unit: String, for path: String) -> Bool { reloaders[path]?.contains(unit) == true }

  /// What happens when these files change.
  public func effect(ofChanging paths: [String]) -> Effect {
    effect(
      on: paths.flatMap { path in readers(of: path).filter { !reloads($0, for: path) } },
      reloading: paths.flatMap { reloaders[$0] ?? [] })
  }

  /// What happens when these unit files, or what they read, change: systemd also restarts what requires them.
  ///
  /// - Parameter reloading: Unit files for which a reload is enough, unless they restart anyway.
  public func effect(on changed: [String], reloading: [String] = []) -> Effect {
    let direct = Set(changed)
    var reached = direct
    var waiting = units.filter { direct.contains($0.name) && $0.role != .firewall }.map { $0.name }
    while let name = waiting.popLast() {
      waiting += (dependants[name] ?? []).filter { reached.insert($0).inserted }
    }
    let touched = units.filter { $0.isEnabled && reached.contains($0.name) }
    var effect = Effect()
    effect.restarts = touched.filter { $0.role != .firewall }.flatMap { $0.startedNames }.sorted()
    let reloaded = units.filter { reloading.contains($0.name) && !reached.contains($0.name) }
    effect.reloads = (touched.filter { $0.role == .firewall } + reloaded).flatMap { $0.startedNames }.sorted()
    return effect
  }
}
