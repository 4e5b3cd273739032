internal import Diagnostics
internal import FleetModel

/// The service of a node that has imagegen's backup script, and the settings in its environment.
struct BackupJob {
  let service: Service
  private let node: Node

  /// Returns `nil` for a node without such a service.
  init?(_ node: Node) {
    for service in node.services {
      for file in service.files {
        guard case .text(let text) = file.content, text.value == BuiltinFile.backup.text else { continue }
        self.service = service
        self.node = node
        return
      }
    }
    return nil
  }

  /// The units that `STOP` names, as written.
  var stoppedUnits: [String] { words(ofVariable: "STOP") }
  /// The directories and dumps that `SKIP` names.
  var skipped: [String] { words(ofVariable: "SKIP") }
  /// The groups for which `INTERRUPT` accepts an outage.
  var interruptedGroups: [String] { words(ofVariable: "INTERRUPT") }
  /// The units whose containers write to none of the saved directories, according to `CONTAINERS_WITHOUT_DATA`.
  var harmlessContainerHosts: [String] { words(ofVariable: "CONTAINERS_WITHOUT_DATA") }

  /// The directories that the job is responsible for and does not skip.
  var savedDirectories: Set<String> {
    let scope = node.backupScopes.first { $0.service == service.name.value }
    return Set(scope?.directories ?? node.services.flatMap(\.dataDirectories)).subtracting(skipped)
  }

  /// Returns whether `STOP` stops any unit of a service.
  func stops(_ other: Service) -> Bool { runningUnits(of: other).count < other.startedUnits.count }

  /// Returns the units of a service that keep running, because `STOP` names neither them nor a unit that they require.
  func runningUnits(of other: Service) -> [String] {
    let stopped = stoppedUnits.compactMap(ExistingUnit.name)
    let required = node.requirements(of: other.name.value)
    let requiredUnits =
      other.rawRequirements
      + node.services.filter { required.contains($0.name.value) }.flatMap {
        $0.startedUnits + $0.rawRequirements
      }
    return stopped.contains(where: requiredUnits.contains)
      ? [] : other.startedUnits.filter { !stopped.contains($0) }
  }

  /// Returns the help that tells an operator how to stop a service during the backup.
  func stopAdvice(for other: Service) -> String {
    let units = (stoppedUnits + runningUnits(of: other)).joined(separator: " ")
    return "set `STOP: \(units)` in the `environment` of \(service.name.value)"
  }

  /// Returns where the profile sets a variable, or else where it names the service.
  func span(ofVariable name: String) -> Span? {
    service.values(ofVariable: name).first?.span ?? service.name.span
  }

  private func words(ofVariable name: String) -> [String] {
    service.values(ofVariable: name).flatMap { $0.value.split(whereSeparator: \.isWhitespace) }
      .map(String.init)
  }
}

extension Node {
  /// What the service of each restore task saves. Unlike `restoreScopes`, this includes the members of formed clusters.
  var backupScopes: [RestoreScope] { dataScopes { _ in true } }
}

extension Service {
  /// The end of each help about a service none of whose data is saved.
  var noDataAdvice: String { "or, if it has no data to keep, add `has-data: false` to \(name.value)" }

  /// The units with which the directives under `unit` make the service stop.
  fileprivate var rawRequirements: [String] {
    rawDirectives.filter { ["Requires", "Requisite", "BindsTo", "PartOf"].contains($0.key) }
      .flatMap { $0.value.value.split(separator: " ") }.map(String.init)
  }
}
