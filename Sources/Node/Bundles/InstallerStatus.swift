public import Encodings

/// What a node says of itself: `imagegen-install status --json`. What an earlier installer leaves out is `nil` or empty.
/// Times are in UTC, as `Timestamp` writes them.
public struct InstallerStatus: Hashable, Sendable {
  public var active: Release?
  /// Rules that were skipped for the active release.
  public var waived: [String] = []
  /// The release that a rollback returns to.
  public var previous: String?
  /// The lowest sequence that can be installed.
  public var floor = 0
  /// Whether a run was interrupted, and whether one is in progress; only root can tell.
  public var isInterrupted: Bool?
  public var isRunning: Bool?
  /// Units that should run and do not.
  public var idle: [String] = []
  public var staged: String?
  public var unconfirmed: Unconfirmed?
  public var lease: Lease?
  public var bootID: String?
  public var clock: Clock?
  /// Only root gets them, and only of the running system.
  public var services: [Service]?
  public var certificates: [Certificate] = []
  /// The quorum groups of the active release.
  public var groups: [Group] = []
  /// Kernel settings of the active release that are not in effect, now or after a boot.
  public var lostSettings: [LostSetting] = []
  /// The programs that listen beyond loopback on ports that the active release's firewall leaves open and no service declares.
  public var undeclaredListeners: [Listener] = []
  /// The absolute paths of the directories that the services of the active release write to.
  public var directories: [String]?
  public var keys: Keys?
  public var lastRun: Run?

  public init() {}

  public var json: JSONValue {
    .object([
      "active": active.map { .string($0.id) }, "node": active.map { .string($0.node) },
      "fleet": active?.fleet.map { .string($0) }, "version": active.map { .string($0.version) },
      "sequence": active.map { .integer($0.sequence) }, "builder": active?.builder.map { .string($0) },
      "content": active?.content.map { .string($0) }, "waived": active.map { _ in .strings(waived) },
      "previous": previous.map { .string($0) }, "floor": .integer(floor),
      "interrupted": isInterrupted.map { .bool($0) }, "running": isRunning.map { .bool($0) },
      "idle": idle.isEmpty ? nil : .strings(idle), "staged": staged.map { .string($0) },
      "unconfirmed": unconfirmed?.json, "heldBy": lease?.json, "bootId": bootID.map { .string($0) },
      "clock": clock?.json, "services": services.map { .array($0.map { $0.json }) },
      "certificates": active.map { _ in .array(certificates.map { $0.json }) },
      "groups": active.map { _ in .array(groups.map { $0.json }) }, "keys": keys?.json,
      "lastRun": lastRun?.json, "directories": directories.map { .strings($0) },
      "undeclaredListeners": undeclaredListeners.isEmpty ? nil : .array(undeclaredListeners.map { $0.json }),
      "lostSettings": lostSettings.isEmpty ? nil : .array(lostSettings.map { $0.json }),
    ])
  }

  /// `nil` for what is not an object.
  public init?(_ json: JSONValue) {
    guard json.members != nil else { return nil }
    active = json["active"]?.text.map {
      Release(
        id: $0, fleet: json["fleet"]?.text, node: json.text("node"), version: json.text("version"),
        sequence: json.number("sequence"), builder: json["builder"]?.text)
    }
    active?.content = json["content"]?.text
    (waived, idle, floor) = (json.texts("waived"), json.texts("idle"), json.number("floor"))
    (previous, staged, bootID) = (json["previous"]?.text, json["staged"]?.text, json["bootId"]?.text)
    isInterrupted = json["interrupted"].map { $0 == .bool(true) }
    isRunning = json["running"].map { $0 == .bool(true) }
    unconfirmed = json["unconfirmed"].map { Unconfirmed($0) }
    lease = json["heldBy"].map { Lease($0) }
    clock = json["clock"].map { Clock($0) }
    services = json["services"]?.elements?.map { Service($0) }
    certificates = json["certificates"]?.elements?.map { Certificate($0) } ?? []
    groups = json["groups"]?.elements?.map { Group($0) } ?? []
    lostSettings = json["lostSettings"]?.elements?.map { LostSetting($0) } ?? []
    undeclaredListeners = json["undeclaredListeners"]?.elements?.map { Listener($0) } ?? []
    directories = json["directories"].map { _ in json.texts("directories") }
    keys = json["keys"].map { Keys($0) }
    lastRun = json["lastRun"].map { Run($0) }
  }
}
