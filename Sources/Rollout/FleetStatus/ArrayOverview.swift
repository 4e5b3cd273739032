internal import FleetAccess
internal import Diagnostics
internal import DiskPlanning
internal import Encodings
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// What `status` says of a node's mdraid arrays.
struct ArrayOverview {
  private(set) var report = Report()
  private(set) var notes: [String] = []
  private var rows: [JSONValue] = []
  var members: [JSONValue.Member] { rows.isEmpty ? [] : [.init("arrays", .array(rows))] }

  private let node: FleetNode
  private let suggestions: CommandSuggestions

  init(_ node: FleetNode, _ arrays: [RunningArray], suggestions: CommandSuggestions) {
    (self.node, self.suggestions) = (node, suggestions)
    guard !arrays.isEmpty else { return }
    let mirror = node.profile.disk.flatMap { DiskPlanner.plan($0).value }.map {
      MirroredDisks(plan: $0, arrays: arrays)
    }
    for array in arrays { describe(array, lost: mirror?.missingDisks(from: array) ?? []) }
  }

  private mutating func describe(_ array: RunningArray, lost: [DiskPlan.Disk]) {
    let lostNames: [String] = lost.map(\.name.value.description)
    let percent: JSONValue? = array.percent.map { .integer($0) }
    let failed: [String] = array.members.filter { $0.state == .failed }.map(\.device)
    rows.append(
      .object([
        "name": .string(array.name), "device": .string("/dev/" + array.device), "level": .string(array.level),
        "state": .string(array.condition.rawValue), "members": .integer(array.slots),
        "missing": .integer(array.missing), "percent": percent,
        "failed": .strings(ifAny: failed), "lostDisks": .strings(ifAny: lostNames),
      ]))
    let progress = array.percent.map { " (\($0)%)" } ?? ""
    let look =
      "run `\(suggestions.command(running: "mdadm --detail /dev/" + array.device, on: node.name.description))`"
    switch array.condition {
    case .whole: return
    case .rebuilding:
      add(
        ArrayRules.notReady, "rebuilds array \(array.name)\(progress)",
        help: "leave its disks in place until `\(suggestions.command(.status))` no longer says so")
    case .inactive: add(ArrayRules.notReady, "has not started array \(array.name)", help: look)
    case .broken:
      add(ArrayRules.degraded, "has lost too many members of array \(array.name)", help: look)
    case .degraded:
      var causes: [String] = lost.map { disk in
        let serial: String = disk.serial?.value ?? disk.device.value.description
        return "disk \(disk.name.value) (\(serial) in the profile) is lost"
      }
      causes += failed.map { "\($0) has failed" }
      let cause: String = causes.isEmpty ? "" : ": " + causes.joined(separator: ", ")
      add(
        ArrayRules.degraded,
        "has \(array.slots - array.missing) of \(array.slots) members in array \(array.name)\(cause)",
        help: remedy)
    }
    notes.append(terminalSafe("array \(array.name) \(array.condition.rawValue)\(progress)"))
  }

  private var remedy: String {
    do throws(MirroredDisks.ReplacementError) {
      _ = try MirroredDisks.makeValidated(for: node.profile, arrays: [])
    } catch {
      return "put in a new disk; " + error.help
    }
    return "put in a new disk, and run `\(suggestions.replaceDiskCommand(for: node.name.description))`"
  }

  private mutating func add(_ rule: Rule, _ message: String, help: String) {
    report.merge(node.finding(rule, message: terminalSafe(message), help: terminalSafe(help)))
  }
}
