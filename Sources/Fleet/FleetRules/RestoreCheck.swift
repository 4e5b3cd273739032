internal import Diagnostics
internal import FleetModel

/// Checks that each `restore` task of a node has something to bring back.
enum RestoreCheck {
  static func report(on node: Node) -> Report {
    var report: Report = Report()
    // The data of a cluster is a task's only until the cluster is formed.
    let hasCluster: Bool = node.services.contains(where: node.replicates)
    for scope in node.restoreScopes {
      let tasks: [ServiceTask] = node.services.filter { $0.name.value == scope.service }.flatMap(\.tasks)
        .filter { $0.trigger == .restore }
      if tasks.count > 1 {
        report.add(
          Diagnostic(
            FleetRules.idleRestore, "\(scope.service) has a restore task already: \(tasks[0].name)",
            at: tasks[1].span, help: "put both scripts into one task"))
      } else if scope.directories.isEmpty, scope.databases.isEmpty, !hasCluster {
        report.add(
          Diagnostic(
            FleetRules.idleRestore,
            "task \(scope.service).\(tasks[0].name) has no data to restore on \(node.name.value)",
            at: tasks[0].span,
            help:
              "give a service of this node `state` or `writes`, or let \(scope.service) require its database",
            severity: .warning))
      }
    }
    return report
  }
}
