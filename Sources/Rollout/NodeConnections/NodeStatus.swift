public import Bundles

/// What a node says of itself: `imagegen-install status --json` and `attest --json`, or the same facts of a NixOS system.
///
/// Earlier versions of the installer say less; what they leave out is `nil` or empty.
public struct NodeStatus: Hashable, Sendable {
  /// A release on a node.
  public struct Release: Hashable, Sendable {
    /// Its digest, which a number may follow; or the store path of a NixOS system.
    public let id: String
    /// The node that a bundle is for.
    public let node: String?
    /// Its version, or the beginning of a system's hash.
    public let version: String
    /// `nil` for a NixOS system that no rollout has confirmed.
    public let sequence: Int?
    /// The version of imagegen that built a bundle.
    public var builder: String?
    /// See `BundleManifest.content`.
    public var content: String?

    /// The same for all installations of one build.
    public var digest: String { id.hasPrefix("/") ? id : String(id.prefix(64)) }
  }

  /// `nil` if no release is installed.
  public let release: Release?
  /// The highest sequence that the node has run.
  public let floor: Int
  /// The other NixOS systems that it keeps, the one that ran last first.
  public private(set) var keptSystems: [Release] = []
  /// Whether the node boots what it runs now.
  public private(set) var isBootDefault = true
  /// Whether it has booted a NixOS system that is not confirmed yet.
  public private(set) var isOnTrial = false
  /// The system of its last trial boot, if that came up.
  public private(set) var triedSystem: String?
  /// Whether it is a newly installed NixOS that waits for `--restore` or `--start-empty`.
  public private(set) var isHeld: Bool = false
  /// The units of `services` that wait for that.
  public private(set) var heldUnits: [String] = []
  /// Existing units that run, and fail a check which no rollout may ever have seen them pass.
  public private(set) var doubted: [String] = []
  /// Services of the active release.
  public private(set) var services: [InstallerStatus.Service] = []
  /// Whether `services` has all of them. Earlier installers list only what does not run.
  public private(set) var listsServices = true
  /// Units that should run and do not.
  public private(set) var idle: [String] = []
  /// Files that differ from the signed release. Only a question with `comparesFiles` finds any.
  public private(set) var differences: [String] = []
  /// Files that were written into its trees.
  public private(set) var addedFiles: [String] = []
  /// Why the files could not be compared with it.
  public private(set) var unattested: String?
  /// The programs that listen on open ports which no service declares.
  public private(set) var undeclaredListeners: [InstallerStatus.Listener] = []
  /// Kernel settings of the release that are not in effect.
  public private(set) var lostSettings: [InstallerStatus.LostSetting] = []
  /// Whether a run was interrupted.
  public private(set) var isInterrupted = false
  /// Seconds until the node leaves an unconfirmed release.
  public let unconfirmed: Int?
  /// Another rollout that holds the node.
  public let lease: InstallerStatus.Lease?
  /// The quorum groups that the active release belongs to, by name.
  public private(set) var groups: [String: InstallerStatus.Group] = [:]
  /// The directories that the services of the active release write to.
  public let directories: [String]?
  /// The installer's last run.
  public private(set) var lastRun: InstallerStatus.Run?

  /// - Parameter drift: `nil` if no release is installed.
  init(_ status: InstallerStatus, drift: DriftStatement?, unattested: String? = nil) {
    release = status.active.map {
      Release(
        id: $0.id, node: $0.node, version: $0.version, sequence: $0.sequence, builder: $0.builder,
        content: $0.content)
    }
    // That unit only says how the cluster was when the node booted.
    idle = status.idle.filter { $0 != BundleManifest.Unit.clusterHealth }
    (services, listsServices) = (status.services ?? [], status.services != nil)
    (floor, lease, lastRun) = (status.floor, status.lease, status.lastRun)
    directories = status.active == nil ? [] : status.directories
    differences = drift?.differences.map(\.path) ?? []
    addedFiles = drift?.added ?? []
    (self.unattested, lostSettings) = (unattested, status.lostSettings)
    undeclaredListeners = status.undeclaredListeners
    isInterrupted = status.isInterrupted == true
    unconfirmed = status.unconfirmed?.seconds
    groups = Dictionary(status.groups.map { ($0.name, $0) }, uniquingKeysWith: { first, _ in first })
  }

  /// Reads the lines of a NixOS node; `nil` for other nodes.
  ///
  /// - Parameters:
  ///   - heldNames: The units and templates that wait for their data, without their suffixes.
  ///   - lease: By its installer, if it has one.
  init?(
    nixos values: [String: String], kept: [String], directories: [String] = [], heldNames: [String] = [],
    lease: InstallerStatus.Lease?
  ) {
    guard let system = values["nixos"] else { return nil }
    let holder = values["nixos.lease"]?.split(separator: " ").map(String.init) ?? []
    self.lease =
      lease
      ?? (holder.count == 3
        ? InstallerStatus.Lease(run: holder[0], since: holder[1], seconds: Int(holder[2]) ?? 0) : nil)
    // Without the types, the compiler needs half a minute for these two statements.
    let rows: [[String]] = kept.map { $0.split(separator: " ").map(String.init) }
    let systems: [Release] = rows.filter { !$0.isEmpty }.map {
      $0.count == 3 ? Release(system: $0[0], version: $0[1], sequence: Int($0[2])) : Release(system: $0[0])
    }
    let active = systems.first { $0.id == system } ?? Release(system: system)
    (release, self.directories) = (active, directories)
    keptSystems = systems.filter { $0 != active }
    floor = values["nixos.floor"].flatMap { Int($0) } ?? 0
    isBootDefault = values["nixos.default"] == system
    unconfirmed = values["nixos.unconfirmed"].map { max(0, Int($0) ?? 0) }
    (isOnTrial, triedSystem) = (values["nixos.trial"] != nil, values["nixos.tried"])
    isHeld = values["nixos.hold"] != nil
    for (key, value) in values.filter({ $0.key.hasPrefix("unit.") }).sorted(by: <) {
      // The status of `ready` in nixos-health.sh, and what it printed.
      let (unit, isReady) = (String(key.dropFirst(5)), value.first == "0")
      let isWaiting = !isReady && heldNames.contains { unit.hasPrefix($0.hasSuffix("@") ? $0 : $0 + ".") }
      let reason = isWaiting ? "it waits for its data" : String(value.dropFirst(2))
      services.append(
        InstallerStatus.Service(unit: unit, isLive: isReady, isReady: isReady, reason: isReady ? nil : reason)
      )
      if isWaiting { heldUnits.append(unit) }
      if value.first == "2" { doubted.append(unit) }
    }
  }

  /// Whether installing the active release again would change nothing.
  public var isSettled: Bool {
    unconfirmed == nil && isBootDefault && !isHeld && !isInterrupted && idle.isEmpty && differences.isEmpty
      && unattested == nil
  }

  /// Services and units that do not do their work.
  public var broken: [String] {
    var names = services.filter { !$0.isReady }.map(\.unit)
    names += idle.filter { !names.contains($0) }
    return names
  }

  /// Those of them that a rollout cannot interrupt any further.
  public var down: [String] { broken.filter { !doubted.contains($0) } }
}
