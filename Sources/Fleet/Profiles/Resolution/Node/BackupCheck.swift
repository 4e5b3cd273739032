internal import Diagnostics
internal import FleetModel

/// Finds the services of a node whose data the fleet's backup leaves out, or reads while it changes.
struct BackupCheck {
  private(set) var report: Report = .init()
  private let node: Node
  private let job: BackupJob?

  init(_ node: Node, in context: FleetContext) {
    self.node = node
    job = BackupJob(node)
    let fleetBackup = context.backupService
    let scopes = node.backupScopes
    guard fleetBackup != nil || !scopes.isEmpty else { return }
    checkNamedUnitsExist(among: Array(context.unitNames.values) + node.services.map(\.unit))
    checkStoppedContainerHosts()
    // A service with a restore task looks after its own data.
    for service in node.services where service.restoreTask == nil {
      if !scopes.isEmpty {
        checkIsSaved(service, by: scopes)
      } else if let fleetBackup, service.hasData,
        !service.isKnownToBeStateless || !service.dataDirectories.isEmpty,
        !isSavedByVoter(service, with: fleetBackup, in: context)
      {
        reportMissing(fleetBackup, for: service)
      }
    }
  }

  private var standardBackup: Service? { job?.service }

  /// Reports a service whose data the node's backup would miss or damage. Any package or module may have data.
  private mutating func checkIsSaved(_ service: Service, by scopes: [RestoreScope]) {
    guard service.declaresData != false, !service.isKnownToBeStateless else { return }
    if service.isPostgreSQL {
      checkIsRequired(service, by: scopes)
    } else if !service.dataDirectories.isEmpty {
      checkIsStopped(service)
    } else if service.hasData || service.existingUnit != nil {
      checkUnnamedData(of: service, scopes: scopes)
    }
  }

  /// Returns whether the service is a member without a vote, in a group whose data a voter saves.
  private func isSavedByVoter(_ service: Service, with backup: Name, in context: FleetContext) -> Bool {
    node.memberships.contains { membership in
      !membership.votes && membership.group.service.value == service.name.value
        && membership.group.voters.contains { context.entry($0.value)?.services.contains(backup) == true }
    }
  }

  /// Warns about a node that the fleet's backup leaves out. It may be one that nobody would restore, as for tests.
  private mutating func reportMissing(_ backup: Name, for service: Service) {
    report.add(
      Diagnostic(
        IntentRules.unkeptDatabase, "the data of \(service.name.value) on \(node.name.value) is in no backup",
        at: service.name.span,
        help: "add \(backup) to the `services` of \(node.name.value); \(service.noDataAdvice)",
        severity: .warning, node: node.name.value.description))
  }

  /// Returns whether a script of the fleet's own has taken on the data of this service.
  private func hasCustomDump(_ name: Name, in scopes: [RestoreScope]) -> Bool {
    let backup = standardBackup?.name.value
    return scopes.contains { $0.service != backup && $0.databases.contains { $0.name.value == name } }
  }

  /// A dump can only be loaded into a PostgreSQL that runs during the restore.
  private mutating func checkIsRequired(_ database: Service, by scopes: [RestoreScope]) {
    let name = database.name.value
    let restorers = node.services.filter { $0.restoreTask != nil }
    guard !scopes.contains(where: { $0.running.contains(name) }),
      let backup = (standardBackup ?? restorers.first(where: \.isFilesOnly) ?? restorers.first)?.name
    else { return }
    report.add(
      Diagnostic(
        IntentRules.unkeptDatabase,
        "\(backup.value) does not require \(name), so it cannot restore that database",
        at: backup.span, help: "add `requires: [\(name).ready]` to \(backup.value); \(database.noDataAdvice)")
    )
  }

  private mutating func checkUnnamedData(of service: Service, scopes: [RestoreScope]) {
    let name = service.name.value
    guard !hasCustomDump(name, in: scopes) else { return }
    let stop =
      job.flatMap { $0.runningUnits(of: service).isEmpty ? nil : ", and " + $0.stopAdvice(for: service) }
      ?? ""
    report.add(
      Diagnostic(
        IntentRules.unkeptDatabase, "\(name) names no directory, so the backup has none of its data",
        at: service.existingUnit?.span ?? service.name.span,
        help: "name its directory /var/lib/NAME with `state: {data: {path: NAME}}`\(stop); "
          + service.noDataAdvice))
  }

  private mutating func checkIsStopped(_ service: Service) {
    guard service.mayBeDatabase || node.replicates(service), !service.isSafeToCopy, let job,
      !job.savedDirectories.isDisjoint(with: service.dataDirectories)
    else { return }
    let units = job.runningUnits(of: service)
    guard !units.isEmpty else { return }
    let subject = service.instances.isEmpty ? service.name.value.description : units.joined(separator: ", ")
    report.add(
      Diagnostic(
        IntentRules.runningDatabase, "the backup reads the files of \(subject) while it runs",
        at: service.existingUnit?.span ?? service.name.span,
        help: job.stopAdvice(for: service)
          + "; or, if it uses SQLite or writes each file once, add `safe-to-copy: true` to \(service.name.value)"
      ))
  }

  /// Reports each stopped service whose containers keep running, and so may write while the backup reads.
  private mutating func checkStoppedContainerHosts() {
    guard let job, !job.savedDirectories.isEmpty else { return }
    let harmlessUnits = job.harmlessContainerHosts.compactMap(ExistingUnit.name)
    for service in node.services where service.sandbox.runsContainers && job.stops(service) {
      let units = service.startedUnits.filter { !harmlessUnits.contains($0) }
      guard !units.isEmpty else { continue }
      let line = "CONTAINERS_WITHOUT_DATA: " + (job.harmlessContainerHosts + units).joined(separator: " ")
      report.add(
        Diagnostic(
          IntentRules.backupBesideContainers,
          "the backup stops \(service.name.value), but its containers keep running",
          at: job.span(ofVariable: "STOP"),
          help:
            "if they write to no saved directory, set `\(line)` in the `environment` of \(job.service.name.value); "
            + "otherwise name their directories in `SKIP` as well, and save a dump of their data"))
    }
  }

  /// The script skips a unit that its node lacks, because several nodes share these variables.
  private mutating func checkNamedUnitsExist(among units: [String]) {
    guard let job else { return }
    let stem = { (unit: String) in unit.prefix { $0 != "@" && $0 != "." } }
    for (variable, words) in [
      ("STOP", job.stoppedUnits), ("CONTAINERS_WITHOUT_DATA", job.harmlessContainerHosts),
    ] {
      for word in words where !units.map(stem).contains(stem(word)) {
        guard ExistingUnit.name(word)?.hasSuffix(".service") != false else { continue }
        report.add(
          Diagnostic(
            IntentRules.runningDatabase, "\(variable) names \(word), which is not the unit of any service",
            at: job.span(ofVariable: variable),
            help:
              "correct or remove it, or add a service with `existing-unit: \(word)`; units are separated by spaces"
          ))
      }
    }
  }
}

extension Service {
  /// Whether it is an existing unit, a well-known database, or a program that another service depends on.
  ///
  /// Such a program is taken for an app if it has an HTTP probe.
  fileprivate var mayBeDatabase: Bool {
    let hasHTTPProbe = [health.live, health.ready].contains {
      if case .http = $0?.kind { true } else { false }
    }
    let hasWriter = existingUnit.map { !$0.value.hasSuffix(".mount") && !$0.value.hasSuffix(".automount") }
    return hasWriter ?? (runsKnownDatabase || isDependency && !isFilesOnly && !hasHTTPProbe)
  }
}
