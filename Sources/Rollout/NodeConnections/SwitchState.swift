internal import Bundles
internal import Encodings
internal import Host

/// How far a switch is, and what it has logged.
public struct SwitchState: Hashable, Sendable {
  /// Whether it has not ended.
  public let isRunning: Bool
  /// Whether a service of the node is still stopping.
  public let isStopping: Bool
  /// How it has ended; `nil` while it runs, and if the node has rebooted since.
  public let outcome: NodeShell.Outcome?
  /// What it is waiting for.
  public let reason: WaitReason?
  /// When it gave up, in microseconds since 1970 by the node's clock.
  public let failedAt: Int?
  /// Its last lines, for people. Those about skipped rules are left out, as they cannot have caused a failure.
  public let lines: [String]

  /// Reads what watch-switch.sh prints.
  init(_ output: [UInt8]) {
    let rows = output.split(separator: 10)
    let entries = rows.compactMap { row -> (time: Int?, bytes: [UInt8], line: LogLine?)? in
      guard let entry = try? JSONReader.parse(Array(row)), let text = entry["MESSAGE"]?.text else {
        return nil
      }
      let bytes = Array(text.utf8)
      return (entry["__REALTIME_TIMESTAMP"]?.text.flatMap { Int($0) }, bytes, LogLine(bytes: bytes))
    }
    reason = entries.compactMap { $0.line.flatMap(WaitReason.init) }.last
    failedAt = entries.first { $0.line?.isError == true }?.time
    lines = entries.filter { $0.line?.isSkippedRule != true }.map {
      $0.line?.message ?? String(decoding: $0.bytes, as: UTF8.self)
    }
    let words = String(decoding: rows.last ?? [], as: UTF8.self).split(separator: " ")
    let hasEnded = words.first == "exited" || words.first == "failed"
    isStopping = words.contains("stopping")
    isRunning = !hasEnded && words.first != "dead"
    outcome =
      hasEnded
      ? NodeShell.Outcome(status: words.last.flatMap { Int32($0) } ?? 1, log: entries.map(\.bytes)) : nil
  }
}

extension NodeShell {
  /// Waits some seconds for the end of what `begin` began.
  public func switchState(on host: RemoteHost) async throws(ConnectionFailure) -> SwitchState {
    SwitchState(try await step(Self.blanking(on: host) + Resource.watchSwitch, on: host, seconds: 90).output)
  }

  /// The last lines that a unit wrote under the release of the last switch.
  ///
  /// - Parameter failure: `SwitchState.failedAt`, if the node has gone back since.
  public func journal(of unit: String, lines: Int, until failure: Int?, on host: RemoteHost)
    async throws(ConnectionFailure) -> [String]
  {
    let arguments = [unit, "\(lines)"] + (failure.map { ["\($0)"] } ?? [])
    let result = try await step(Self.blanking(on: host) + Resource.readJournal, arguments, on: host)
    return result.output.split(separator: 10).map { line in
      LogLine(bytes: Array(line))?.message ?? String(decoding: line, as: UTF8.self)
    }
  }
}
