internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import SystemdUnits

/// The directories that a node's backups save, as the variables `DIRECTORIES` and `SKIP` of their jobs say.
struct BackupContents {
  private var directories: Set<String> = []

  /// Reads the jobs that a node has. Each line is `FILE:Environment=…` of a unit.
  init(unitLines: [String]) {
    let assignments = unitLines.compactMap { line -> (unit: Substring, text: String)? in
      guard let key = line.firstRange(of: ":Environment="),
        let word = UnitWords.split(String(line[key.upperBound...]), .command).words.first
      else { return nil }
      return (line[..<key.lowerBound], word.text.replacing("%%", with: "%"))
    }
    for unit in Set(assignments.map(\.unit)) {
      addJob { name in
        assignments.filter { $0.unit == unit && $0.text.hasPrefix(name + "=") }
          .map { String($0.text.dropFirst(name.count + 1)) }
      }
    }
  }

  /// Reads the jobs that a profile gives a node.
  init(_ node: Node) {
    for service in node.services where service.tasks.contains(where: { $0.schedule != nil }) {
      addJob { service.values(ofVariable: $0).map(\.value) }
    }
  }

  /// Returns the directories that this backup saves and another one does not.
  func directories(missingFrom other: BackupContents) -> [String] {
    directories.filter { path in !other.directories.contains { (path + "/").hasPrefix($0 + "/") } }.sorted()
  }

  private mutating func addJob(valuesOfVariable values: (String) -> [String]) {
    let skipped = " \(values("SKIP").joined(separator: " ")) "
    let listed = values("DIRECTORIES").flatMap { $0.split(separator: "\n") }.map(String.init)
    directories.formUnion(listed.filter { $0.hasPrefix("/") && !skipped.contains(" \($0) ") })
  }
}

extension DeploymentStep {
  /// The directories that the node's backup saves now, and no longer after this step.
  var directoriesLeavingBackup: [String] {
    guard action == .install, let answer else { return [] }
    return BackupContents(unitLines: answer.backupSettings).directories(
      missingFrom: BackupContents(node.profile))
  }
}
