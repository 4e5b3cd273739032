internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The stage that turns a service's `tasks` into `ServiceTask` values.
enum TaskResolution {
  /// Returns the tasks in the order written, and the files of secret variables that scheduled tasks need for themselves.
  static func resolveTasks(
    in tree: YAMLNode, secretsDirectory: TargetPath, using evaluation: inout Evaluation
  ) -> (tasks: [ServiceTask], deliveries: [Delivery]) {
    var (tasks, deliveries): ([ServiceTask], [Delivery]) = ([], [])
    for (name, node) in tree.namedEntries(in: ServiceKeys.tasks) {
      guard var task = decodeTask(named: name.value, from: node) else { continue }
      evaluation.checkTypedReferences(in: node[written: TaskKeys.script] ?? node)

      let entries = node[TaskKeys.environment]?.entries ?? []
      let shared = evaluation.service.secretEnvironment
      let inherited = (shared?.variables ?? []).filter { variable in
        !entries.contains { $0.key == variable.name.description }
      }
      let own = VariableResolution.resolveSecretVariables(entries.filter(\.isSecretValue), using: &evaluation)
      task.secretVariables = inherited + own

      // A timer's unit reads secret variables from a file. That of the service will do if the task has the same ones.
      if let schedule = task.schedule, !task.secretVariables.isEmpty {
        if own.isEmpty, inherited.count == shared?.variables.count {
          task.secretEnvironment = shared?.path
        } else if let file = VariableResolution.makeSecretFile(
          for: task.secretVariables, named: "\(evaluation.service.name.value).\(task.name)",
          in: secretsDirectory,
          origin: schedule.origin)
        {
          task.secretEnvironment = file.path
          deliveries.append(file.delivery)
        }
      }
      let plain = entries.filter { !$0.isSecretValue }
      task.environment = VariableResolution.resolveVariables(plain, as: .variable, using: &evaluation).map {
        EnvironmentEntry(name: $0.name, value: $0.value)
      }
      tasks.append(task)
    }
    return (tasks, deliveries)
  }

  /// Returns a task with everything but its variables, or `nil` if it has no script.
  private static func decodeTask(named name: Name, from node: YAMLNode) -> ServiceTask? {
    guard let script = node[TaskKeys.script] else { return nil }
    var task = ServiceTask(name: name, script: script.value)
    task.trigger = node[TaskKeys.when].value
    task.timeout = node[TaskKeys.timeout].value
    task.span = script.span
    task.runner = node[TaskKeys.runAs]?.value
    task.otherSteps = Set(node[TaskKeys.alsoBefore].map(\.value))
    task.description = node[TaskKeys.description]?.value
    task.example = node[TaskKeys.example].map(\.value)
    task.isOneWay = node[TaskKeys.oneWay].value
    task.schedule = node[TaskKeys.schedule]
    return task
  }
}
