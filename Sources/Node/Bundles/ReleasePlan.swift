public import Encodings

/// What installing a release would change on a node: `imagegen-install plan --json`.
public struct ReleasePlan: Hashable, Sendable {
  /// Whether another release is active.
  public var isChanged = false
  /// Files, relative to the root.
  public var added: [String] = []
  public var changed: [String] = []
  public var removed: [String] = []
  /// Units that start or restart, those included that require one of them.
  public var restarts: [String] = []
  /// Units that read their files again and keep running.
  public var reloads: [String] = []
  /// Units that the release no longer has.
  public var stops: [String] = []
  /// Those of `restarts` that the release no longer has, and that go on as the host's own.
  public var returningUnits: [String] = []
  /// Those of `stops` and `restarts` whose containers keep running.
  public var containerHosts: [String] = []
  /// The size of the release's files.
  public var bytes = 0
  /// Digests of the blobs of which the node has no intact copy; `nil` if its installer does not take partial bundles.
  public var missing: [String]?

  /// Packages that the node has to install, and what apt would bring with them, as far as it knows already.
  public var packages: [String] = []
  public var dependencies: [String] = []
  /// Installed packages that apt would remove for them.
  public var removedPackages: [String] = []
  /// Why apt cannot tell these two with the lists that it has.
  public var aptObstacle: String?
  /// Packages that the release no longer has, and which stay.
  public var stayingPackages: [String] = []
  /// Kernel settings that it no longer has, which keep their values until the next boot.
  public var stayingSettings: [String] = []
  /// Those that get the host's value again, each as `KEY = VALUE`.
  public var returningSettings: [String] = []
  /// Kernel settings that it takes over from a file of the host, each as `KEY in PATH`.
  public var overriddenSettings: [String] = []
  /// Keys that gain and lose access, each as `USER: FINGERPRINT COMMENT`.
  public var granted: [String] = []
  public var revoked: [String] = []
  /// Keys that a rollback takes out of the release, and that their users' own `authorized_keys` still admit.
  public var stayingLogins: [String] = []
  /// The `after-change` commands that would run.
  public var commands: [String] = []
  /// Changes of the profile that `keep` holds back.
  public var heldLines: [KeptLines.Held] = []
  /// Names of the `RestorableData` that the node does not have.
  public var lackingData: [String] = []
  /// The one-way tasks that have run on the node since the release's programs were last in use.
  public var bypassedTasks: [String] = []

  public init() {}

  public var json: JSONValue {
    .object([
      "changed": .bool(isChanged), "add": .strings(added), "change": .strings(changed),
      "remove": .strings(removed), "restart": .strings(restarts), "reload": .strings(reloads),
      "stop": .strings(stops), "bytes": .integer(bytes), "missing": missing.map { .strings($0) },
      "returningUnits": .strings(ifAny: returningUnits),
      "packages": .strings(ifAny: packages), "dependencies": .strings(ifAny: dependencies),
      "stayingPackages": .strings(ifAny: stayingPackages),
      "stayingSettings": .strings(ifAny: stayingSettings),
      "returningSettings": .strings(ifAny: returningSettings),
      "overriddenSettings": .strings(ifAny: overriddenSettings),
      "removedPackages": .strings(ifAny: removedPackages), "aptObstacle": aptObstacle.map { .string($0) },
      "granted": .strings(ifAny: granted), "revoked": .strings(ifAny: revoked),
      "stayingLogins": .strings(ifAny: stayingLogins), "commands": .strings(ifAny: commands),
      "containerHosts": .strings(ifAny: containerHosts),
      "lackingData": .strings(ifAny: lackingData), "bypassedTasks": .strings(ifAny: bypassedTasks),
      "heldLines": heldLines.isEmpty ? nil : .array(heldLines.map { $0.json }),
    ])
  }

  /// `nil` for what is not a plan.
  public init?(_ json: JSONValue) {
    guard json["restart"]?.elements != nil else { return nil }
    isChanged = json["changed"] == .bool(true)
    (added, changed, removed) = (json.texts("add"), json.texts("change"), json.texts("remove"))
    (restarts, reloads, stops) = (json.texts("restart"), json.texts("reload"), json.texts("stop"))
    returningUnits = json.texts("returningUnits")
    (packages, dependencies) = (json.texts("packages"), json.texts("dependencies"))
    (stayingPackages, stayingSettings) = (json.texts("stayingPackages"), json.texts("stayingSettings"))
    (returningSettings, overriddenSettings) = (
      json.texts("returningSettings"), json.texts("overriddenSettings")
    )
    (removedPackages, aptObstacle) = (json.texts("removedPackages"), json["aptObstacle"]?.text)
    (granted, revoked) = (json.texts("granted"), json.texts("revoked"))
    heldLines = (json["heldLines"]?.elements ?? []).map { KeptLines.Held($0) }
    stayingLogins = json.texts("stayingLogins")
    commands = json.texts("commands")
    containerHosts = json.texts("containerHosts")
    lackingData = json.texts("lackingData")
    bypassedTasks = json.texts("bypassedTasks")
    bytes = json["bytes"]?.number ?? 0
    missing = json["missing"]?.elements == nil ? nil : json.texts("missing")
  }
}
