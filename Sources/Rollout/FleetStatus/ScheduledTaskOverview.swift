internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// The status of one scheduled task on a node.
struct ScheduledTaskOverview {
  /// The task's name, as `SERVICE.TASK`.
  let name: String
  /// The name of the task's systemd unit, without its suffix.
  let unit: String
  let lastRun: NodeUpkeep.Run
  let lastSuccess: NodeUpkeep.GoodRun?

  /// A phrase that says how the last run ended, and how long ago the task last succeeded.
  var note: String {
    let time = lastRun.time ?? "an unknown time"
    var state =
      switch lastRun.result {
      case .never: lastSuccess == nil ? "has not run yet" : "waits for its timer"
      case .running: "runs since \(time)"
      case .done: "succeeded at \(time)"
      case .failed: "failed at \(time)"
      case .unknown: "ran at \(time), before the last boot"
      }
    if let lastSuccess {
      state += ", last good run \(Self.formatDuration(seconds: lastSuccess.age)) ago"
    } else if lastRun.result != .never, lastRun.result != .done {
      state += ", no good run is known"
    }
    return terminalSafe("\(name) \(state)")
  }

  var json: JSONValue {
    let successTime = lastSuccess.map { JSONValue.string(Timestamp(secondsSince1970: $0.end).text) }
    let successAge = lastSuccess.map { JSONValue.integer($0.age) }
    return .object([
      "name": .string(name), "result": .string(lastRun.result.rawValue),
      "time": lastRun.time.map { .string($0) },
      "next": lastRun.next.map { .string($0) }, "lastGood": successTime, "lastGoodAgeSeconds": successAge,
    ])
  }

  /// Returns a finding if the task's last run failed, with advice on running it again.
  func failureFindings(on node: FleetNode, suggestions: CommandSuggestions) -> Report {
    guard lastRun.result == .failed else { return Report() }
    let nodeName = node.name.description
    if lastRun.isManual {
      return node.finding(
        StackRules.failedSchedule, message: "has failed in a manual run of the task \(name)",
        help: "fix the cause, then run `\(suggestions.command(runningTask: name, on: nodeName))` again")
    }
    let logsCommand = suggestions.logsCommand(for: unit + ".service", on: nodeName)
    let startCommand = suggestions.command(running: "systemctl start \(unit).service", on: nodeName)
    return node.finding(
      StackRules.failedSchedule, message: "has failed in the scheduled task \(name)",
      help: "run `\(logsCommand)`, and `\(startCommand)` once it is fixed")
  }

  /// Returns a duration in the largest unit that fits at least twice, such as `3 days` or `90 minutes`.
  private static func formatDuration(seconds: Int) -> String {
    let units: [(length: Int, name: String)] = [(86_400, "day"), (3600, "hour"), (60, "minute")]
    let unit = units.first { seconds >= 2 * $0.length } ?? (length: 1, name: "second")
    return countPhrase(seconds / unit.length, noun: unit.name)
  }
}
