public import Host

/// Which entries of a node's journal are wanted.
public struct JournalQuery: Sendable {
  /// Only the last ones.
  public var lines: Int?
  /// A time as journalctl(1) reads it, in UTC.
  public var since: String?
  /// Whether new ones follow, without an end.
  public var follows = false
  public var showsSecrets: Bool = false

  /// Asks for all that are there.
  public init() {}
}

extension NodeShell {
  /// Prints what the units wrote and what systemd wrote about them, or the whole journal: see show-journal.sh.
  public func showJournal(_ query: JournalQuery, units: [String], on host: RemoteHost)
    async throws(ConnectionFailure) -> HostProgram.Result
  {
    let choice = [query.follows ? "follow" : "once", query.lines.map(String.init) ?? "", query.since ?? ""]
    guard query.showsSecrets else {
      return try await run(
        Resource.showJournal, choice + units, relaying: .journal, on: host, seconds: Self.attendedSeconds)
    }
    return try await run(Resource.showJournal, choice + units, on: host, seconds: Self.attendedSeconds)
  }
}
