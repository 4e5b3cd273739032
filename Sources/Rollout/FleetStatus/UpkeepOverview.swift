internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// The status of a node's leader roles, file systems, packages, outdated processes and scheduled tasks.
struct UpkeepOverview {
  private(set) var section: StatusSection = .init()

  private let node: FleetNode
  private let suggestions: CommandSuggestions

  /// Builds the node's maintenance status. Without `upkeep`, it only lists the services that the node leads.
  init(_ node: FleetNode, status: NodeStatus, upkeep: NodeUpkeep?, suggestions: CommandSuggestions) {
    self.node = node
    self.suggestions = suggestions
    let ledServices = node.services(ledIn: status).sorted()
    if !ledServices.isEmpty {
      section.addField(
        "leads", value: .strings(ledServices.map(\.description)), note: "leads \(ledServices.listed)")
    }
    guard let upkeep else { return }
    section.append(contentsOf: SpaceOverview(node, upkeep: upkeep, suggestions: suggestions).section)
    addPackages(from: upkeep)
    addOutdatedServices(from: upkeep)
    addScheduledTasks(from: upkeep)
  }

  /// Adds the installed package versions, and any finding about the node's source of security updates.
  private mutating func addPackages(from upkeep: NodeUpkeep) {
    if let updates = SecurityUpdates(of: node.profile) {
      section.report.merge(updates.report(on: node, suites: upkeep.suites, suggestions: suggestions))
    }
    guard !upkeep.versions.isEmpty else { return }
    let versions = upkeep.versions.map { JSONValue.Member($0.key, .string($0.value)) }
    section.addField("packages", value: JSONValue.object(versions).sorted)
  }

  /// Reports the services that need a restart because their program or a library was deleted or replaced.
  private mutating func addOutdatedServices(from upkeep: NodeUpkeep) {
    let services = node.services(withUnits: upkeep.outdated).sorted()
    guard !services.isEmpty else { return }
    section.addField("outdated", value: .strings(upkeep.outdated), note: "restart due: \(services.listed)")
    for service in services {
      section.report.merge(
        node.finding(
          StackRules.outdated,
          message: "runs \(service) with a program or library that has been deleted or replaced",
          help: "run `\(suggestions.restartCommand(for: service.description)) --yes`"))
    }
  }

  /// Adds the last run of each scheduled task, with a finding for each one that failed.
  private mutating func addScheduledTasks(from upkeep: NodeUpkeep) {
    var objects: [JSONValue] = []
    for service in node.profile.services {
      for task in service.tasks {
        let unit = service.unitName(of: task)
        guard let lastRun = upkeep.runs[unit] else { continue }
        let overview = ScheduledTaskOverview(
          name: "\(service.name.value).\(task.name)", unit: unit, lastRun: lastRun,
          lastSuccess: upkeep.goodRuns[unit])
        section.notes.append(overview.note)
        section.report.merge(overview.failureFindings(on: node, suggestions: suggestions))
        objects.append(overview.json)
      }
    }
    if !objects.isEmpty { section.addField("tasks", value: .array(objects)) }
  }

  /// Returns a line for each package whose version differs between nodes, naming the nodes of each version.
  static func packageVersionDifferences(in upkeep: [Name: NodeUpkeep]) -> [String] {
    Set(upkeep.values.flatMap(\.versions.keys)).sorted().compactMap { package in
      let nodesByVersion = Dictionary(grouping: upkeep.keys.sorted()) { upkeep[$0]?.versions[package] }
      let phrases = nodesByVersion.compactMap { version, names in
        version.map { "\($0) on \(names.abridged)" }
      }
      guard phrases.count > 1 else { return nil }
      return terminalSafe("package \(package): " + phrases.sorted().joined(separator: "; "))
    }
  }
}
