internal import Diagnostics
internal import FleetModel

extension ClusterBackup {
  /// The warnings about each group whose majority the backup cannot protect.
  var report: Report {
    var report = Report()
    let accepted = job.interruptedGroups
    for name in accepted where Name(name).flatMap({ context.fleet.groups[$0] }) == nil {
      report.add(
        Diagnostic(
          IntentRules.backupAgainstMajority, "INTERRUPT names \(name), which is not a group",
          at: job.span(ofVariable: "INTERRUPT"), help: "correct or remove it; groups are separated by spaces")
      )
    }
    guard !job.stoppedUnits.isEmpty else { return report }
    for group in groups where job.stops(group.service) && !accepted.contains(group.name.description) {
      if let warning = warning(aboutStoppedVoterOf: group) { report.add(warning) }
    }
    for (group, required) in remoteRequirements where !accepted.contains(group.description) {
      report.add(
        warning(
          "the backup stops \(required), which most voters of \(group) require from another node",
          help: "save a dump of \(required) instead of stopping it; \(interruptAdvice(for: group))"))
    }
    return report
  }

  /// Returns the reason why stopping this node's voter is not safe, if there is one.
  private func warning(aboutStoppedVoterOf group: VoterGroup) -> Diagnostic? {
    let name = group.name
    let alternative = interruptAdvice(for: name)
    guard !group.canAskMajority else { return nil }
    return warning(
      "the backup stops a voter of \(name), and cannot ask the others whether they run",
      help: "give \(group.service.name.value) a TCP port with `from: [peers]` and no `socket`; \(alternative)"
    )
  }

  /// The stopped services that a group cannot do without, and that are not part of a cluster themselves.
  private var remoteRequirements: [(group: Name, service: Name)] {
    let stopped = node.services.filter { job.stops($0) && context.group(of: $0.name.value) == nil }
    return context.fleet.groups.values.sorted { $0.name.value < $1.name.value }.flatMap { group in
      let required = declaredRequirements(of: group.service.value)
      return stopped.map(\.name.value).filter { service in
        let independent = group.voters.count { context.entry($0.value)?.services.contains(service) == true }
        return required.contains(service) && independent < group.majority
      }.map { (group.name.value, $0) }
    }
  }

  /// Returns the services that one requires on any node, also through others.
  private func declaredRequirements(of service: Name) -> Set<Name> {
    var found: Set<Name> = []
    var pending = [service]
    while let next = pending.popLast() {
      let dependencies = context.templates[next]?.fixed.dependencies.filter { $0.strength == .requires } ?? []
      pending += dependencies.map(\.service.value).filter { found.insert($0).inserted }
    }
    return found
  }

  private func interruptAdvice(for group: Name) -> String {
    let groups = (job.interruptedGroups + [group.description]).joined(separator: " ")
    return
      "or, to accept an outage, set `INTERRUPT: \(groups)` in the `environment` of \(job.service.name.value)"
  }

  private func warning(_ message: String, help: String) -> Diagnostic {
    Diagnostic(IntentRules.backupAgainstMajority, message, at: job.span(ofVariable: "STOP"), help: help)
  }
}
