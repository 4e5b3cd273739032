internal import Diagnostics
internal import FleetModel

/// References to data directories.
extension Evaluation {
  /// `{node: data-directories}`, one on each line: those that the service saves, or all if it has no restore task.
  mutating func dataDirectories(at span: Span) -> String {
    needsDraft = true
    guard let node = draft else { return "" }
    let name = service.name.value
    guard let scope = node.backupScopes.first(where: { $0.service == name }) else {
      return Set(node.services.flatMap(\.dataDirectories)).sorted().joined(separator: "\n")
    }
    for other in scope.databases where !other.isPostgreSQL && !other.dataDirectories.isEmpty {
      add(
        Diagnostic(
          IntentRules.unkeptDatabase,
          "this list lacks the directories of \(other.name.value), which runs during the restore", at: span,
          help: "remove it from the `requires` of \(name), unless the tasks dump and load its data"))
    }
    return scope.directories.sorted().joined(separator: "\n")
  }

  /// For the `{state: …}` so far, which are those that the unit gets.
  mutating func checkStatesOfInstances() {
    for span in namedStates where !service.instances.isEmpty {
      add(
        Diagnostic(
          IntentRules.stateOfInstances,
          "each instance of \(service.name.value) has a directory of its own, and cannot write to this one above them",
          at: span,
          help: "let the program read $STATE_DIRECTORY, or write {env: STATE_DIRECTORY} in its command"))
    }
  }
}
