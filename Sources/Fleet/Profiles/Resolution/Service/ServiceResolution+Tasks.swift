internal import Diagnostics
internal import FleetModel
internal import SystemdUnits
internal import YAMLSources

extension ServiceResolution {
  /// The service's tasks, in the order written.
  mutating func tasks() -> [ServiceTask] {
    template.tree.named("tasks").compactMap { name, node in
      guard let script = node.text("script") else { return nil }
      evaluation.checkTypedReferences(in: node["script"] ?? node)
      var task = ServiceTask(name: name.value, script: script.value)
      task.span = script.span
      if let trigger = node.sourced("when", ServiceTask.Trigger.init(rawValue:)) {
        task.trigger = trigger.value
      }
      if let timeout = node.sourced("timeout", TimeSpan.init) { task.timeout = timeout.value }
      task.runner = node.sourced("run-as", ServiceTask.Runner.init(rawValue:))?.value
      task.otherSteps = Set(node.list("also-before", ServiceTask.Step.init(rawValue:)).map(\.value))
      task.description = node.text("description")?.value
      task.example = node.list("example") { $0 }.map(\.value)
      let variables = node["environment"]?.entries ?? []
      let shared = evaluation.service.secretEnvironment
      let inherited = (shared?.variables ?? []).filter { node["environment"]?["\($0.name)"] == nil }
      let own = secretVariables(variables.filter(\.isSecretValue))
      task.secretVariables = inherited + own
      task.isOneWay = node.sourced("one-way", Grammar.truth)?.value ?? false
      task.schedule = node.text("schedule")
      if let schedule = task.schedule, !task.secretVariables.isEmpty {
        let file = "\(evaluation.service.name.value).\(task.name)"
        task.secretEnvironment =
          own.isEmpty && inherited.count == shared?.variables.count
          ? shared?.path : environmentFile(of: task.secretVariables, named: file, schedule.origin)
      }
      task.environment = variables.filter { !$0.isSecretValue }.compactMap { entry in
        evaluation.checkSecretPath(entry.value, named: entry.key, .variable)
        guard let name = VariableName(entry.key), let value = evaluation.text(entry.value) else { return nil }
        return EnvironmentEntry(name: Sourced(name, entry.origin), value: value)
      }
      return task
    }
  }
}
