internal import Diagnostics
internal import DiskPlanning
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// The status of a node's mdraid arrays.
struct ArrayOverview {
  private(set) var section: StatusSection = .init()

  private let node: FleetNode
  private let suggestions: CommandSuggestions

  /// Lists the running arrays, and reports those that are not healthy.
  init(_ node: FleetNode, arrays: [RunningArray], suggestions: CommandSuggestions) {
    self.node = node
    self.suggestions = suggestions
    guard !arrays.isEmpty else { return }
    let plan = node.profile.disk.flatMap { DiskPlanner.plan($0).value }
    let mirror = plan.map { MirroredDisks(plan: $0, arrays: arrays) }
    var objects: [JSONValue] = []
    for array in arrays {
      let lostDisks = mirror?.missingDisks(from: array) ?? []
      objects.append(Self.json(for: array, lostDisks: lostDisks))
      reportIfUnhealthy(array, lostDisks: lostDisks)
    }
    section.addField("arrays", value: .array(objects))
  }

  /// Returns the JSON object that describes an array and its failed or lost members.
  private static func json(for array: RunningArray, lostDisks: [DiskPlan.Disk]) -> JSONValue {
    let lostNames = lostDisks.map(\.name.value.description)
    let percent = array.percent.map { JSONValue.integer($0) }
    return .object([
      "name": .string(array.name), "device": .string("/dev/" + array.device), "level": .string(array.level),
      "state": .string(array.condition.rawValue), "members": .integer(array.slots),
      "missing": .integer(array.missing), "percent": percent,
      "failed": .strings(ifAny: array.failedDevices), "lostDisks": .strings(ifAny: lostNames),
    ])
  }

  /// Adds a finding and a note if the array is rebuilding, inactive, broken or degraded.
  private mutating func reportIfUnhealthy(_ array: RunningArray, lostDisks: [DiskPlan.Disk]) {
    let progress = array.percent.map { " (\($0)%)" } ?? ""
    let detailCommand = suggestions.command(
      running: "mdadm --detail /dev/" + array.device, on: node.name.description)
    let inspectionHelp = "run `\(detailCommand)`"
    switch array.condition {
    case .whole: return
    case .rebuilding:
      addFinding(
        ArrayRules.notReady, message: "rebuilds array \(array.name)\(progress)",
        help: "leave its disks in place until `\(suggestions.command(.status))` no longer says so")
    case .inactive:
      addFinding(ArrayRules.notReady, message: "has not started array \(array.name)", help: inspectionHelp)
    case .broken:
      addFinding(
        ArrayRules.degraded, message: "has lost too many members of array \(array.name)", help: inspectionHelp
      )
    case .degraded:
      addFinding(
        ArrayRules.degraded, message: Self.message(forDegraded: array, lostDisks: lostDisks),
        help: replacementHelp)
    }
    section.notes.append(terminalSafe("array \(array.name) \(array.condition.rawValue)\(progress)"))
  }

  /// Returns a message that says how many members an array has left, and which are lost or have failed.
  private static func message(forDegraded array: RunningArray, lostDisks: [DiskPlan.Disk]) -> String {
    var causes = lostDisks.map { disk in
      let identifier = disk.serial?.value ?? disk.device.value.description
      return "disk \(disk.name.value) (\(identifier) in the profile) is lost"
    }
    causes += array.failedDevices.map { "\($0) has failed" }
    let suffix = causes.isEmpty ? "" : ": " + causes.joined(separator: ", ")
    return "has \(array.slots - array.missing) of \(array.slots) members in array \(array.name)\(suffix)"
  }

  /// The advice on replacing a disk: imagegen's command, or manual steps if it does not support the layout.
  private var replacementHelp: String {
    do throws(MirroredDisks.ReplacementError) {
      _ = try MirroredDisks.makeValidated(for: node.profile, arrays: [])
    } catch {
      return "put in a new disk; " + error.help
    }
    return "put in a new disk, and run `\(suggestions.replaceDiskCommand(for: node.name.description))`"
  }

  /// Adds a finding about the node, without the control characters that its texts may contain.
  private mutating func addFinding(_ rule: Rule, message: String, help: String) {
    section.report.merge(node.finding(rule, message: terminalSafe(message), help: terminalSafe(help)))
  }
}

extension RunningArray {
  fileprivate var failedDevices: [String] { members.filter { $0.state == .failed }.map(\.device) }
}
