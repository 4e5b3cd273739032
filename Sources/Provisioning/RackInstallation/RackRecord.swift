internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import NetbootEmission
private import Synchronization

/// What a checkout remembers of installations that have not ended, in `out/.deploy/FLEET/installation.json`. Neither a BMC
/// nor a root can tell who has switched a machine on, or whether `--again` has wiped it already.
final class RackRecord: Sendable {
  struct Entry: Sendable {
    /// Its MAC addresses. The entry is not about another machine that gets the node's name.
    let cards: [String]
    /// Seconds since 1970.
    let begunAt: Int
    /// Whether the command had `--again`.
    let isAgain: Bool
    let occupation: RackMachine.Occupation?
    /// Whether it ran a release.
    let hasServed: Bool
    /// The number of the installation that is to be replaced.
    let former: String?
    /// When it was switched on, unless it has reported since.
    var switchedAt: Int?
    /// The fingerprint that the installing boot has reported.
    var key: String?
    var isDeployed: Bool = false
    /// Whether its new system has not come up, so that `--again` does not spare it.
    var hasFailed: Bool = false

    /// After a day, somebody may have put the machine to another use.
    var isStarting: Bool { switchedAt.map { HostClock.secondsSince1970 - $0 < 86400 } ?? false }
  }

  private static let format: Int = 1
  private static let lifetime: Int = 7 * 86400
  private let path: String
  private let entries: Mutex<[Name: Entry]>

  /// Lends the record while no other run of this checkout installs the fleet.
  nonisolated(nonsending) static func with<Value>(
    of fleet: Name, out: String,
    _ work: nonisolated(nonsending) (RackRecord) async throws(CommandFailure) -> Value
  ) async throws(CommandFailure) -> Value {
    let directory: String = "\(out)/.deploy/\(fleet)"
    return try await HostLock.hold("installation.lock", in: folder(directory), refused: failure) {
      () async throws(CommandFailure) -> Value in
      try await work(RackRecord(directory + "/installation.json"))
    }
  }

  private static func folder(_ path: String) throws(CommandFailure) -> HostFolder {
    do throws(HostError) {
      try HostFile.makeDirectories(path, mode: 0o755)
      try IgnoreFile.ignoreContent(of: path)
      return try HostFolder(path)
    } catch {
      throw .environment(error)
    }
  }

  private static func failure(_ refusal: HostLock.Refusal) -> CommandFailure {
    if case .host(let error) = refusal { return .environment(error) }
    return CommandFailure(
      status: .environment, message: "another command is installing this fleet from this checkout",
      help: "wait for it to finish, then run this one again")
  }

  private init(_ path: String) throws(CommandFailure) {
    let known: [Name: Entry] = try Self.read(path)
    self.path = path
    entries = Mutex(known.filter { HostClock.secondsSince1970 - $0.value.begunAt < Self.lifetime })
  }

  private static func read(_ path: String) throws(CommandFailure) -> [Name: Entry] {
    let record = StoredRecord(path: path, limits: JSONLimits(bytes: 64 << 20, depth: 8))
    do throws(StoredRecord.ReadError) {
      let rows = try record.readJSON(versionKey: "format", supportedVersion: format) { json in
        json["format"]?.number == format ? json.list("machines", row) : nil
      }
      return Dictionary(rows ?? []) { $1 }
    } catch {
      guard case .damaged = error else { throw error.failure }
      throw CommandFailure(
        status: .findings, message: error.failure.message,
        help: "delete it; --again then also wipes the machines that the unfinished run has installed")
    }
  }

  private static func row(_ json: JSONValue) -> (Name, Entry)? {
    let times: Range<Int> = 0..<1 << 37
    let occupation: RackMachine.Occupation? = json["occupation"]?.text.flatMap(RackMachine.Occupation.init)
    guard occupation != nil || json["occupation"] == nil, let node = json["node"]?.text.flatMap(Name.init),
      let cards = json.list("cards", \.text),
      let begunAt = json["begunAt"]?.number, times.contains(begunAt),
      times.contains(json["switchedAt"]?.number ?? 0)
    else { return nil }
    let entry: Entry = Entry(
      cards: cards, begunAt: begunAt, isAgain: json["again"] == .bool(true),
      occupation: occupation, hasServed: json["served"] == .bool(true), former: json["former"]?.text,
      switchedAt: json["switchedAt"]?.number, key: json["key"]?.text,
      isDeployed: json["deployed"] == .bool(true), hasFailed: json["failed"] == .bool(true))
    return (node, entry)
  }

  private static func json(_ node: Name, _ entry: Entry) -> JSONValue {
    .object([
      "node": .string("\(node)"), "cards": .strings(entry.cards), "begunAt": .integer(entry.begunAt),
      "again": .flag(entry.isAgain), "failed": .flag(entry.hasFailed),
      "occupation": entry.occupation.map { .string($0.rawValue) }, "served": .flag(entry.hasServed),
      "former": entry.former.map(JSONValue.string), "switchedAt": entry.switchedAt.map(JSONValue.integer),
      "key": entry.key.map(JSONValue.string), "deployed": .flag(entry.isDeployed),
    ])
  }

  subscript(node: Node) -> Entry? {
    entries.withLock { $0[node.name.value] }.flatMap { $0.cards == node.recordedCards ? $0 : nil }
  }

  /// The change is on the disk when this returns.
  func change(_ edit: @Sendable (inout [Name: Entry]) -> Void) throws(CommandFailure) {
    try entries.withLock { entries throws(CommandFailure) in
      edit(&entries)
      let rows: [JSONValue] = entries.sorted { $0.key < $1.key }.map(Self.json)
      let json: JSONValue = .object(["format": .integer(Self.format), "machines": .array(rows)])
      do throws(HostError) { try HostFile.write(json.pretty, to: path, mode: 0o644) } catch {
        throw .environment(error)
      }
    }
  }
}

extension Node {
  var recordedCards: [String] { macAddresses.map { "\($0.value)" }.sorted() }
}
