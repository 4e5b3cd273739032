public import Encodings

/// What a node says of itself: `imagegen-install status --json` and `attest --json`, or the same facts of a NixOS system.
///
/// Earlier versions of the installer say less; what they leave out is `nil` or empty.
public struct NodeStatus: Hashable, Sendable {
  /// The active release.
  public struct Release: Hashable, Sendable {
    /// Its digest, which a number may follow; or the store path of a NixOS system.
    public let id: String
    /// The node that a bundle is for.
    public let node: String?
    /// Its version, or the beginning of a system's hash.
    public let version: String
    /// The sequence of a bundle.
    public let sequence: Int?

    /// The same for all installations of one build.
    public var digest: String { id.hasPrefix("/") ? id : String(id.prefix(64)) }
  }

  /// A service of the active release.
  public struct Service: Hashable, Sendable {
    /// Its unit.
    public let unit: String
    /// Whether it does its work.
    public let isReady: Bool
    /// Why it does not.
    public let reason: String?
  }

  /// A quorum group, as the active release knows it.
  public struct Group: Hashable, Sendable {
    public let voters: Int
    /// The unit that serves it.
    public let unit: String?
    /// Whether this node is one of the voters; false if its installer does not tell.
    public let votes: Bool
  }

  /// Another rollout that holds the node.
  public struct Lease: Hashable, Sendable {
    /// Its name.
    public let run: String
    /// Since when, in UTC.
    public let since: String
    /// Until it ends by itself.
    public let seconds: Int
  }

  /// `nil` if no release is installed.
  public private(set) var release: Release?
  /// The release that a rollback returns to.
  public let previous: String?
  /// Whether the node boots what it runs now.
  public private(set) var isBootDefault = true
  /// Services of the active release.
  public private(set) var services: [Service]
  /// Units that should run and do not.
  public let idle: [String]
  /// Files that differ from the signed release.
  public let differences: [String]
  /// Whether a run was interrupted.
  public let isInterrupted: Bool
  /// Seconds until the node leaves an unconfirmed release.
  public private(set) var unconfirmed: Int?
  /// Who holds the node.
  public let lease: Lease?
  /// The quorum groups that the active release belongs to, by name.
  public let groups: [String: Group]
  /// What the last run ended with.
  public let lastMessage: String?

  /// Reads both answers; `nil` where `status` is none.
  ///
  /// - Parameter attest: `nil` if no release is installed.
  public init?(status: JSONValue, attest: JSONValue?) {
    guard status.members != nil else { return nil }
    release = status["active"]?.text.map { id in
      Release(
        id: id, node: status["node"]?.text, version: status["version"]?.text ?? "",
        sequence: status["sequence"]?.number)
    }
    // That unit only says how the cluster was when the node booted.
    idle = Self.texts(status["idle"]).filter { $0 != "cluster-health-check.service" }
    services = (status["services"]?.elements ?? []).compactMap { service in
      service["unit"]?.text.map { unit in
        Service(
          unit: unit, isReady: (service["ready"] ?? service["live"]) == .bool(true),
          reason: service["reason"]?.text)
      }
    }
    previous = status["previous"]?.text
    differences = (attest?["predicate"]?["differences"]?.elements ?? []).compactMap { $0["path"]?.text }
    isInterrupted = status["interrupted"] == .bool(true)
    unconfirmed = status["unconfirmed"].map { $0["seconds"]?.number ?? 0 }
    lease = status["heldBy"].flatMap { lease in
      lease["run"]?.text.map {
        Lease(run: $0, since: lease["since"]?.text ?? "", seconds: lease["seconds"]?.number ?? 0)
      }
    }
    groups = Dictionary(
      (status["groups"]?.elements ?? []).compactMap { group in
        guard let name = group["group"]?.text, let voters = group["voters"]?.number else { return nil }
        return (name, Group(voters: voters, unit: group["unit"]?.text, votes: group["votes"] == .bool(true)))
      }, uniquingKeysWith: { first, _ in first })
    lastMessage = status["lastRun"]?["message"]?.text
  }

  /// Reads the lines of a NixOS node; `nil` for other nodes. Its installer only knows the lease.
  init?(nixos values: [String: String], status: JSONValue?) {
    guard let system = values["nixos"] else { return nil }
    self.init(status: .object(["heldBy": status?["heldBy"]]), attest: nil)
    release = Release(system: system)
    isBootDefault = values["nixos.default"] == system
    unconfirmed = values["nixos.unconfirmed"].map { max(0, Int($0) ?? 0) }
    services = values.filter { $0.key.hasPrefix("unit.") }.sorted(by: <).map {
      Service(unit: String($0.key.dropFirst(5)), isReady: $0.value == "0", reason: nil)
    }
  }

  /// Whether installing the active release again would change nothing.
  public var isSettled: Bool {
    unconfirmed == nil && isBootDefault && !isInterrupted && idle.isEmpty && differences.isEmpty
  }

  private static func texts(_ value: JSONValue?) -> [String] { (value?.elements ?? []).compactMap(\.text) }

  /// Services and units that do not do their work.
  public var broken: [String] {
    var names = services.filter { !$0.isReady }.map(\.unit)
    names += idle.filter { !names.contains($0) }
    return names
  }
}

extension NodeStatus.Release {
  /// The NixOS system at a store path.
  public init(system path: String) {
    self.init(
      id: path, node: nil, version: String(path.split(separator: "/").last?.prefix(8) ?? ""), sequence: nil)
  }
}
