internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceCheck {
  /// Reports keys of tasks that do not fit the task's trigger or the rest of the service.
  mutating func checkTasks() {
    for (name, task) in tree.namedEntries(in: ServiceKeys.tasks) {
      let trigger = task[TaskKeys.when]
      let isOneWay = task[TaskKeys.oneWay]
      if isOneWay.value, trigger.value != .beforeRollout {
        add(
          ProfileRules.contradiction, "one-way only works with when: before-rollout", at: isOneWay.span,
          help: "set `when: before-rollout`, or remove one-way")
      }
      if let steps = task[written: TaskKeys.alsoBefore], trigger.value != .beforeUpdate {
        add(
          ProfileRules.contradiction, "also-before only works with when: before-update", at: steps.span,
          help: "set `when: before-update`, or remove also-before")
      }
      if let schedule = task[TaskKeys.schedule], trigger.value == .restore {
        add(
          ProfileRules.contradiction, "a restore on a schedule would overwrite the data in use",
          at: schedule.span, help: "remove schedule, and make the backup a task of its own")
      }
      checkAccount(of: task, named: name)
      if trigger.value == .stepDown, tree[ServiceKeys.health]?[HealthKeys.leader] == nil {
        add(
          ProfileRules.contradiction,
          "task \(name.value) runs on the leader, but \(serviceName) has no check for it", at: trigger.span,
          help: "add health.leader")
      }
    }
  }

  /// Reports a task whose account is unknown, or does not suit the service's state. With a static user, every choice works.
  private mutating func checkAccount(of task: YAMLNode, named name: Sourced<Name>) {
    guard !tree.contains(ServiceKeys.user), !isContainer else { return }
    let isFilesOnly = ServiceShape.isFilesOnly(tree)
    guard let runner = task[TaskKeys.runAs] else {
      guard !isFilesOnly, !tree.namedEntries(in: ServiceKeys.state).isEmpty else { return }
      return add(
        IntentRules.taskAsRoot,
        "task \(name.value) runs as root, so \(serviceName) cannot write to what it creates in `state`",
        at: name.span, help: "add `run-as: service` to the task, or `run-as: root` if it needs root")
    }
    guard runner.value == .service else { return }
    if isFilesOnly {
      return add(
        ProfileRules.contradiction,
        "task \(name.value) runs as its service, but \(serviceName) has no unit and no user",
        at: runner.span, help: "set `user` for the service, or remove run-as")
    }
    // A timer's unit is generated at build time, so it cannot use an account whose name only the node knows.
    let isAccountUnknown =
      tree.contains(ServiceKeys.existingUnit) || (AccountName(serviceName) ?? .root) == .root
    guard isAccountUnknown, task.contains(TaskKeys.schedule) else { return }
    add(
      ProfileRules.contradiction,
      "the scheduled task \(name.value) needs the name of the account that \(serviceName) runs as",
      at: runner.span, help: "set `user` for the service")
  }
}
