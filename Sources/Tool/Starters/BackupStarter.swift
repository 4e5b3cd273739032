internal import Diagnostics
internal import FleetModel
internal import Profiles

/// `init --backup` for a fleet that exists.
struct BackupStarter: FleetAddition {
  static let service: String = BackupService.name
  private let context: FleetContext
  /// Those that have data, and can install restic.
  private(set) var nodes: [String] = []
  private var databases: Set<String> = []
  private let isOnlyForNixOS: Bool

  init(_ context: FleetContext, _ all: [Node]) throws(CommandFailure) {
    self.context = context
    let fleet: Name = context.fleet.name.value
    guard all.allSatisfy({ $0.ownConfiguration == nil }) else {
      throw .refusal(
        "--backup adds a timer to the nodes, and \(fleet) takes their systems from your own flake",
        "use `services.restic.backups` in that flake")
    }
    let supportedNodes = all.filter { $0.target.hasApt || $0.target.isNixOS }
    isOnlyForNixOS = supportedNodes.allSatisfy(\.target.isNixOS)
    for node in supportedNodes {
      let own: [String] = node.services.filter { $0.isPostgreSQL && $0.hasData }.map(\.name.value.description)
      databases.formUnion(own)
      if node.services.contains(where: \.hasData) {
        nodes.append(node.name.value.description)
      }
    }
    guard !supportedNodes.isEmpty else {
      throw .refusal(
        "--backup needs Debian, Ubuntu or NixOS, and no node of \(fleet) runs one of them",
        "write a service with a scheduled task, and one with `when: restore`")
    }
    guard !nodes.isEmpty else {
      throw .refusal(
        "no service of \(fleet) has `state` or `writes`, or is the database of a package",
        "add `state: {data: 1GiB}` to the service that has data, and run the command again")
    }
  }

  var file: NewFleet.File {
    BackupService.file(databases: databases.sorted(), isOnlyForNixOS: isOnlyForNixOS)
  }
  var givenSecrets: [String] { [BackupService.repository] }

  var edits: [String] {
    ["add these lines to `secrets` in \(context.profiles.folder)/fleet.yaml:"]
      + BackupService.secrets.map { "  \($0.0): \($0.1)" }
  }

  func lastSteps(place: [String]) -> [String] {
    let fleet: String = context.fleet.name.value.description
    return BackupService.firstRuns(.run, on: nodes, of: fleet, place: place)
      + ["if a node has never run its services, add --start-empty to the deploy"]
      + BackupService.advice(for: fleet, place: place)
  }
}
