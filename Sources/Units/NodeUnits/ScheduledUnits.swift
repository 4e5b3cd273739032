import Diagnostics
public import FleetModel
import SystemdUnits

/// The timer of a task with a schedule, and the job that it starts: with the user, directory and variables that the task has
/// when an operator runs it.
struct ScheduledUnits {
  private let service: Service
  private let task: ServiceTask
  private let schedule: Sourced<String>
  private let isNixOS: Bool

  private var name: String { service.unitName(of: task) }

  static func all(of node: Node, _ report: inout Report) -> [UnitFile] {
    node.services.flatMap { service in
      service.tasks.flatMap { task -> [UnitFile] in
        guard let schedule = task.schedule else { return [] }
        let units: ScheduledUnits = ScheduledUnits(
          service: service, task: task, schedule: schedule, isNixOS: node.target.isNixOS)
        return [units.job(on: node, &report), units.timer]
      }
    }
  }

  private var timer: UnitFile {
    var (timer, install): (UnitLines, UnitLines) = (UnitLines(), UnitLines())
    timer.add("OnCalendar", schedule.value, schedule.origin)
    timer.add("Persistent", "yes", schedule.origin)
    install.add("WantedBy", "timers.target", schedule.origin)
    return file(name + ".timer", [("Unit", description), ("Timer", timer), ("Install", install)])
  }

  private var description: UnitLines {
    var lines: UnitLines = UnitLines()
    lines.addText(
      "Description", task.description ?? "Task \(task.name) of \(service.name.value)", schedule.origin)
    return lines
  }

  private func job(on node: Node, _ report: inout Report) -> UnitFile {
    var (unit, lines): (UnitLines, UnitLines) = (description, UnitLines())
    let origin: Origin = schedule.origin
    // A run that was missed is made up for during the boot.
    unit.add("Wants", "network-online.target", origin)
    // A service without a unit has nothing that waits for its requirements.
    let required = service.isFilesOnly ? node.requirements(of: service.name.value) : []
    let requiredUnits = node.services.filter { required.contains($0.name.value) }.flatMap(\.startedUnits)
    for earlier in ["network-online.target"] + service.startedUnits + requiredUnits {
      unit.add("After", earlier, origin)
    }
    if service.isFilesOnly {
      for wait in HealthWaitUnit.all(of: service, in: NodePlan(node, paths: .native)) {
        wait.request(in: &unit)
      }
    }
    unit.addMounts(of: service, on: node)
    lines.add("Type", "oneshot", origin)
    let launcher: ContainerLauncher? = ContainerLauncher(service)
    let script: String = DataLinks.resolution(for: task, of: service) + task.script
    let words: [String] = [
      UnitQuoting.execLine((launcher?.words(before: task) ?? []) + ["/bin/sh", "-euc"]),
      UnitQuoting.execScript(script), UnitQuoting.execWord("\(service.name.value).\(task.name)"),
    ]
    lines.add(
      "ExecStart", words.joined(separator: " "),
      task.span.map(Origin.profile) ?? origin)
    if launcher == nil { addSurroundings(&lines) }
    if launcher == nil, task.runner == .service { lines.addExecutableState(of: service, on: node) }
    if let path = task.secretEnvironment {
      lines.addText("EnvironmentFile", path.value.description, path.origin)
    }
    if launcher == nil { lines.addCredentials(service.credentials) }
    addStamp(&lines, on: node)
    lines.add("TimeoutStartSec", task.timeout.description, origin)
    if isNixOS {
      // A switch would otherwise end a running job whose unit has changed or is gone, and start a changed one again.
      unit.add("X-StopOnRemoval", "false", origin)
      lines.add(NodeUnits.restartsIfChanged, "false", origin)
    }
    report.merge(lines.report)
    return file(name + ".service", [("Unit", unit), ("Service", lines)])
  }

  private func addStamp(_ lines: inout UnitLines, on node: Node) {
    let entries: [EnvironmentEntry] = service.plainVariables + task.environment
    // The command gets the job's variables, and root must not load a library that the service may have written.
    guard !entries.contains(where: { $0.name.value.description.hasPrefix("LD_") }) else { return }
    let words: [String] = ["/bin/sh", "-c", service.stampingScript(of: task, on: node)]
    lines.add("ExecStartPost", "-+" + UnitQuoting.execLine(words), schedule.origin)
  }

  private func addSurroundings(_ lines: inout UnitLines) {
    let origin: Origin = schedule.origin
    addIdentity(&lines)
    if let path = service.workingDirectory {
      lines.addText("WorkingDirectory", path.value.description, path.origin)
    }
    if isNixOS { lines.add("Environment", service.taskPathAssignmentOnNixOS, origin) }
    let own: Set<VariableName> = Set(task.environment.map(\.name.value))
    for var entry in service.plainVariables.filter({ !own.contains($0.name.value) }) + task.environment {
      // The job gets copies of its own: the service's are gone while it is down.
      entry.value.value.replace(
        Credential.directory(of: service.unit), with: Credential.directory(of: name + ".service"))
      lines.addVariable(entry)
    }
  }

  private func addIdentity(_ lines: inout UnitLines) {
    let origin: Origin = schedule.origin
    guard task.runner != .root else { return }
    if let user = service.user { return lines.add("User", user.description, origin) }
    guard task.runner == .service, let user = service.dynamicUser else { return }
    // Units that name the same dynamic user share it.
    lines.add("DynamicUser", "yes", origin)
    lines.add("User", user.description, origin)
    for path in service.statePaths { lines.addWord("StateDirectory", path, origin) }
    if !service.state.isEmpty { lines.add("StateDirectoryMode", "0700", .standard("unit.state-mode")) }
  }

  private func file(_ name: String, _ sections: [(String, UnitLines)]) -> UnitFile {
    UnitFile(
      name: name, comments: [NodeUnits.comment],
      sections: sections.map { UnitFile.Section($0, $1.directives) })
  }
}

extension Service {
  /// `PATH=…` in the unit of a scheduled task on NixOS.
  public var taskPathAssignmentOnNixOS: String {
    "PATH=" + (searchPrefixesOnNixOS.map { $0 + "/bin" } + ["/bin"]).joined(separator: ":")
  }
}
