internal import FleetAccess
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// What `status` says of a node's leaders, disks, packages, outdated processes and scheduled tasks.
struct UpkeepOverview {
  private(set) var report: Report = Report()
  private(set) var members: [JSONValue.Member] = []
  private(set) var notes: [String] = []

  init(_ node: FleetNode, status: NodeStatus, _ upkeep: NodeUpkeep?, suggestions: CommandSuggestions) {
    let led: [Name] = node.services(ledIn: status).sorted()
    if !led.isEmpty { add("leads", .strings(led.map(\.description)), note: "leads \(led.listed)") }
    guard let upkeep else { return }
    let space: SpaceOverview = SpaceOverview(node, upkeep, suggestions: suggestions)
    members.append(space.member)
    notes += space.notes
    report.merge(space.report)
    if let updates = SecurityUpdates(of: node.profile) {
      report.merge(updates.report(on: node, suites: upkeep.suites, suggestions: suggestions))
    }
    if !upkeep.versions.isEmpty {
      add(
        "packages",
        JSONValue.object(upkeep.versions.map { JSONValue.Member($0.key, .string($0.value)) }).sorted)
    }
    let outdated: [Name] = node.services(withUnits: upkeep.outdated).sorted()
    if !outdated.isEmpty {
      add("outdated", .strings(upkeep.outdated), note: "restart due: \(outdated.listed)")
    }
    for service in outdated {
      report.merge(
        node.finding(
          StackRules.outdated,
          message: "runs \(service) with a program or library that has been deleted or replaced",
          help: "run `\(suggestions.restartCommand(for: service.description)) --yes`"))
    }
    var rows: [JSONValue] = []
    for service in node.profile.services {
      for task in service.tasks {
        let unit: String = service.unitName(of: task)
        guard let run = upkeep.runs[unit] else { continue }
        rows.append(
          describe(
            run, upkeep.goodRuns[unit], of: "\(service.name.value).\(task.name)", unit: unit, on: node,
            suggestions: suggestions))
      }
    }
    if !rows.isEmpty { add("tasks", .array(rows)) }
  }

  private mutating func add(_ key: String, _ value: JSONValue, note: String? = nil) {
    members.append(.init(key, value))
    if let note { notes.append(note) }
  }

  private mutating func describe(
    _ run: NodeUpkeep.Run, _ good: NodeUpkeep.GoodRun?, of task: String, unit: String,
    on node: FleetNode, suggestions: CommandSuggestions
  ) -> JSONValue {
    let time: String = run.time ?? "an unknown time"
    let words: String =
      switch run.result {
      case .never: good == nil ? "has not run yet" : "waits for its timer"
      case .running: "runs since \(time)"
      case .done: "succeeded at \(time)"
      case .failed: "failed at \(time)"
      case .unknown: "ran at \(time), before the last boot"
      }
    let lack: String = run.result == .never || run.result == .done ? "" : ", no good run is known"
    let age: String = good.map { ", last good run \(Self.text(ofSeconds: $0.age)) ago" } ?? lack
    notes.append(terminalSafe("\(task) \(words)\(age)"))
    let end: JSONValue? = good.map { .string(Timestamp(secondsSince1970: $0.end).text) }
    let seconds: JSONValue? = good.map { .integer($0.age) }
    if run.result == .failed, run.isManual {
      report.merge(
        node.finding(
          StackRules.failedSchedule, message: "has failed in a manual run of the task \(task)",
          help:
            "fix the cause, then run `\(suggestions.command(runningTask: task, on: node.name.description))` again"
        ))
    } else if run.result == .failed {
      let there = { (command: String) in
        suggestions.command(running: "\(command) \(unit).service", on: node.name.description)
      }
      report.merge(
        node.finding(
          StackRules.failedSchedule, message: "has failed in the scheduled task \(task)",
          help:
            "run `\(suggestions.logsCommand(for: unit + ".service", on: node.name.description))`, and `\(there("systemctl start"))` once it is fixed"
        ))
    }
    return .object([
      "name": .string(task), "result": .string(run.result.rawValue), "time": run.time.map { .string($0) },
      "next": run.next.map { .string($0) }, "lastGood": end, "lastGoodAgeSeconds": seconds,
    ])
  }

  private static func text(ofSeconds seconds: Int) -> String {
    let units: [(length: Int, name: String)] = [(86_400, "day"), (3600, "hour"), (60, "minute")]
    let unit: (length: Int, name: String) = units.first { seconds >= 2 * $0.length } ?? (1, "second")
    return countPhrase(seconds / unit.length, noun: unit.name)
  }

  /// A line for each package of which the nodes have several versions.
  static func differences(_ upkeep: [Name: NodeUpkeep]) -> [String] {
    Set(upkeep.values.flatMap(\.versions.keys)).sorted().compactMap { package in
      let nodes: [String?: [Name]] = Dictionary(grouping: upkeep.keys.sorted()) {
        upkeep[$0]?.versions[package]
      }
      let parts: [String] = nodes.compactMap { version, names in version.map { "\($0) on \(names.abridged)" }
      }.sorted()
      return parts.count < 2
        ? nil : terminalSafe("package \(package): " + parts.joined(separator: "; "))
    }
  }
}
