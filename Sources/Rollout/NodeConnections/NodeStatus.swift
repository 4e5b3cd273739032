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
  /// Services of the active release.
  public private(set) var services: [InstallerStatus.Service] = []
  /// Whether `services` has all of them. Earlier installers list only what does not run.
  public private(set) var listsServices = true
  /// Units that should run and do not.
  public private(set) var idle: [String] = []
  /// Files that differ from the signed release.
  public private(set) var differences: [String] = []
  /// Whether a run was interrupted.
  public private(set) var isInterrupted = false
  /// Seconds until the node leaves an unconfirmed release.
  public let unconfirmed: Int?
  /// Another rollout that holds the node.
  public let lease: InstallerStatus.Lease?
  /// The quorum groups that the active release belongs to, by name.
  public private(set) var groups: [String: InstallerStatus.Group] = [:]
  /// The installer's last run.
  public private(set) var lastRun: InstallerStatus.Run?

  /// - Parameter drift: `nil` if no release is installed.
  init(_ status: InstallerStatus, drift: DriftStatement?) {
    release = status.active.map {
      Release(
        id: $0.id, node: $0.node, version: $0.version, sequence: $0.sequence, builder: $0.builder,
        content: $0.content)
    }
    // That unit only says how the cluster was when the node booted.
    idle = status.idle.filter { $0 != BundleManifest.Unit.clusterHealth }
    (services, listsServices) = (status.services ?? [], status.services != nil)
    (floor, lease, lastRun) = (status.floor, status.lease, status.lastRun)
    differences = drift?.differences.map(\.path) ?? []
    isInterrupted = status.isInterrupted == true
    unconfirmed = status.unconfirmed?.seconds
    groups = Dictionary(status.groups.map { ($0.name, $0) }, uniquingKeysWith: { first, _ in first })
  }

  /// Reads the lines of a NixOS node; `nil` for other nodes. Its installer only knows the lease.
  init?(nixos values: [String: String], kept: [String], lease: InstallerStatus.Lease?) {
    guard let system = values["nixos"] else { return nil }
    self.lease = lease
    let systems = kept.map { $0.split(separator: " ").map(String.init) }.filter { !$0.isEmpty }.map {
      $0.count == 3 ? Release(system: $0[0], version: $0[1], sequence: Int($0[2])) : Release(system: $0[0])
    }
    let active = systems.first { $0.id == system } ?? Release(system: system)
    release = active
    keptSystems = systems.filter { $0 != active }
    floor = values["nixos.floor"].flatMap { Int($0) } ?? 0
    isBootDefault = values["nixos.default"] == system
    unconfirmed = values["nixos.unconfirmed"].map { max(0, Int($0) ?? 0) }
    services = values.filter { $0.key.hasPrefix("unit.") }.sorted(by: <).map {
      InstallerStatus.Service(
        unit: String($0.key.dropFirst(5)), isLive: $0.value == "0", isReady: $0.value == "0")
    }
  }

  /// Whether installing the active release again would change nothing.
  public var isSettled: Bool {
    unconfirmed == nil && isBootDefault && !isInterrupted && idle.isEmpty && differences.isEmpty
  }

  /// Services and units that do not do their work.
  public var broken: [String] {
    var names = services.filter { !$0.isReady }.map(\.unit)
    names += idle.filter { !names.contains($0) }
    return names
  }
}
