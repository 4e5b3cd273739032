public import Encodings

extension InstallerStatus {
  /// The active release.
  public struct Release: Hashable, Sendable {
    /// The digest of its manifest, and a number if the node has it with other secrets too.
    public var id: String
    public var fleet: String?
    public var node: String
    public var version: String
    public var sequence: Int
    /// The version of imagegen that built it.
    public var builder: String?
    /// See `BundleManifest.content`.
    public var content: String?

    public init(
      id: String, fleet: String?, node: String, version: String, sequence: Int, builder: String? = nil
    ) {
      (self.id, self.fleet, self.node, self.version, self.sequence) = (id, fleet, node, version, sequence)
      self.builder = builder
    }
  }

  /// A release that the node leaves unless it is confirmed.
  public struct Unconfirmed: Hashable, Sendable {
    public var release: String
    /// Until the node goes back.
    public var seconds: Int

    public init(release: String, seconds: Int) {
      (self.release, self.seconds) = (release, seconds)
    }

    public var json: JSONValue {
      .object(["release": .string(release), "seconds": .integer(seconds)])
    }

    public init(_ json: JSONValue) {
      self.init(release: json.text("release"), seconds: json.number("seconds"))
    }
  }

  /// The rollout that holds the node.
  public struct Lease: Hashable, Sendable {
    public var run: String
    public var since: String
    /// Until it ends by itself.
    public var seconds: Int

    public init(run: String, since: String, seconds: Int) {
      (self.run, self.since, self.seconds) = (run, since, seconds)
    }

    public var json: JSONValue {
      .object(["run": .string(run), "since": .string(since), "seconds": .integer(seconds)])
    }

    public init(_ json: JSONValue) {
      self.init(run: json.text("run"), since: json.text("since"), seconds: json.number("seconds"))
    }
  }

  /// The node's clock.
  public struct Clock: Hashable, Sendable {
    public var time: String
    public var isSynchronised: Bool

    public init(time: String, isSynchronised: Bool) {
      (self.time, self.isSynchronised) = (time, isSynchronised)
    }

    public var json: JSONValue {
      .object(["time": .string(time), "synchronised": .bool(isSynchronised)])
    }

    public init(_ json: JSONValue) {
      self.init(time: json.text("time"), isSynchronised: json["synchronised"] == .bool(true))
    }
  }

  /// A unit of the active release that should run.
  public struct Service: Hashable, Sendable {
    public var unit: String
    public var isLive: Bool
    public var isReady: Bool
    /// Why it is not ready.
    public var reason: String?
    /// When it became active.
    public var since: String?
    /// Whether this node is its leader; `nil` for a service without such a check.
    public var leads: Bool?

    public init(unit: String, isLive: Bool, isReady: Bool, reason: String? = nil, since: String? = nil) {
      (self.unit, self.isLive, self.isReady, self.reason) = (unit, isLive, isReady, reason)
      self.since = since
    }

    public var json: JSONValue {
      .object([
        "unit": .string(unit), "live": .bool(isLive), "ready": .bool(isReady),
        "reason": reason.map { .string($0) }, "since": since.map { .string($0) },
        "leads": leads.map { .bool($0) },
      ])
    }

    public init(_ json: JSONValue) {
      self.init(
        unit: json.text("unit"), isLive: json["live"] == .bool(true), isReady: json["ready"] == .bool(true),
        reason: json["reason"]?.text, since: json["since"]?.text)
      leads = json["leads"].map { $0 == .bool(true) }
    }
  }

  /// A file with certificates.
  public struct Certificate: Hashable, Sendable {
    public var path: String
    /// The earliest end among them.
    public var notAfter: String

    public init(path: String, notAfter: String) {
      (self.path, self.notAfter) = (path, notAfter)
    }

    public var json: JSONValue {
      .object(["path": .string(path), "notAfter": .string(notAfter)])
    }

    public init(_ json: JSONValue) {
      self.init(path: json.text("path"), notAfter: json.text("notAfter"))
    }
  }

  /// A quorum group.
  public struct Group: Hashable, Sendable {
    public var name: String
    public var voters: Int
    /// The unit that serves it.
    public var unit: String?
    /// Whether this node is one of the voters.
    public var votes: Bool

    public init(name: String, voters: Int, unit: String? = nil, votes: Bool) {
      (self.name, self.voters, self.unit, self.votes) = (name, voters, unit, votes)
    }

    public var json: JSONValue {
      .object([
        "group": .string(name), "voters": .integer(voters), "unit": unit.map { .string($0) },
        "votes": .bool(votes),
      ])
    }

    public init(_ json: JSONValue) {
      self.init(
        name: json.text("group"), voters: json.number("voters"), unit: json["unit"]?.text,
        votes: json["votes"] == .bool(true))
    }
  }

  /// A kernel setting with another value than the release's.
  public struct LostSetting: Hashable, Sendable {
    public var key: String
    public var wanted: String
    public var found: String
    /// The file that sets `found` at a boot; `nil` if it is the running kernel that has it.
    public var file: String?

    public init(key: String, wanted: String, found: String, file: String? = nil) {
      (self.key, self.wanted, self.found, self.file) = (key, wanted, found, file)
    }

    public var text: String {
      file.map { "\($0) sets \(key) to \(found) at a boot, not to \(wanted)" }
        ?? "\(key) is \(found), not \(wanted)"
    }

    public var json: JSONValue {
      .object([
        "key": .string(key), "wanted": .string(wanted), "found": .string(found),
        "file": file.map { .string($0) },
      ])
    }

    public init(_ json: JSONValue) {
      self.init(
        key: json.text("key"), wanted: json.text("wanted"), found: json.text("found"),
        file: json["file"]?.text)
    }
  }

  /// The keys that may sign releases, by their identifiers.
  public struct Keys: Hashable, Sendable {
    public var trusted: [String]
    public var revoked: [String]
    /// How many must have signed.
    public var threshold: Int
    /// Why the keys cannot be read. The node then refuses every release.
    public var problem: String?

    public init(trusted: [String], revoked: [String], threshold: Int, problem: String? = nil) {
      (self.trusted, self.revoked, self.threshold, self.problem) = (trusted, revoked, threshold, problem)
    }

    public var json: JSONValue {
      .object([
        "trusted": .strings(trusted), "revoked": .strings(revoked), "threshold": .integer(threshold),
        "problem": problem.map { .string($0) },
      ])
    }

    public init(_ json: JSONValue) {
      self.init(
        trusted: json.texts("trusted"), revoked: json.texts("revoked"), threshold: json.number("threshold"),
        problem: json["problem"]?.text)
    }
  }

  /// The last run since the boot that changed the node or tried to.
  public struct Run: Hashable, Sendable {
    public var operation: String
    /// What was active at its end.
    public var release: String?
    public var status: Int
    public var time: String
    /// The rollout that it belonged to.
    public var run: String?
    /// Its last error.
    public var message: String?
    /// The unit that it gave up on.
    public var unit: String?

    public init(
      operation: String, release: String? = nil, status: Int, time: String, run: String? = nil,
      message: String? = nil, unit: String? = nil
    ) {
      (self.operation, self.release, self.status, self.time) = (operation, release, status, time)
      (self.run, self.message, self.unit) = (run, message, unit)
    }

    public var json: JSONValue {
      .object([
        "operation": .string(operation), "release": release.map { .string($0) }, "status": .integer(status),
        "time": .string(time), "run": run.map { .string($0) }, "message": message.map { .string($0) },
        "unit": unit.map { .string($0) },
      ])
    }

    public init(_ json: JSONValue) {
      self.init(
        operation: json.text("operation"), release: json["release"]?.text, status: json.number("status"),
        time: json.text("time"), run: json["run"]?.text, message: json["message"]?.text,
        unit: json["unit"]?.text)
    }
  }
}
