public import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
public import Profiles

/// `init --backup` for a fleet that exists. It adds one file, and edits none.
public struct BackupStarter {
  private let context: FleetContext
  /// Those that have data, and can install restic.
  private var nodes: [String] = []
  private var databases: Set<String> = []

  public init(_ context: FleetContext) throws(CommandFailure) {
    self.context = context
    let fleet: Name = context.fleet.name.value
    guard !context.fleet.services.keys.contains(where: { $0.description == BackupService.name }) else {
      throw .refusal(
        "\(fleet) already has a service named \(BackupService.name)", "rename or remove that service first")
    }
    var hasApt: Bool = false
    for name in context.fleet.roster.map(\.name.value) {
      guard let node = NodeResolution.resolve(name, in: context).value?.node else {
        throw .refusal("the profile of \(name) has errors", "run `imagegen check`, and correct them first")
      }
      guard node.target.hasApt else { continue }
      hasApt = true
      let own: [String] = node.services.filter(\.isPostgreSQL).map(\.name.value.description)
      databases.formUnion(own)
      if !own.isEmpty || node.services.contains(where: { !$0.dataDirectories.isEmpty }) {
        nodes.append(name.description)
      }
    }
    guard hasApt else {
      throw .refusal(
        "--backup needs Debian or Ubuntu, and no node of \(fleet) runs one of them",
        "use `services.restic.backups` in a module on NixOS")
    }
    guard !nodes.isEmpty else {
      throw .refusal(
        "no service of \(fleet) has `state` or `writes`, or is Debian's PostgreSQL",
        "add `state: {data: 1GiB}` to the service that has data, and run the command again")
    }
  }

  /// Returns the path of the file.
  public func write() throws(CommandFailure) -> String {
    let file: NewFleet.File = BackupService.file(databases: databases.sorted())
    let path: String = context.profiles.folder + "/" + file.path
    _ = try NewFiles { (new: inout NewFiles) throws(HostError) in
      try new.write(Array(file.text.utf8), to: path)
    }
    return path
  }

  /// - Parameter places: Options that name directories.
  public func nextSteps(places: [String]) -> [String] {
    let (fleet, folder): (String, String) = (context.fleet.name.value.description, context.profiles.folder)
    let place: String = places.map { " " + shellWord($0) }.joined()
    let isFromGit: Bool = context.fleet.release.commit != nil
    var lines: [String] = ["next, add these lines to `secrets` in \(folder)/fleet.yaml:"]
    lines += BackupService.secrets.map { "  \($0.0): \($0.1)" }
    lines.append("add \(BackupService.name) to the `services` of " + nodes.joined(separator: ", "))
    lines.append("  (in a node's file without that list, write `services+: [\(BackupService.name)]`)")
    lines.append(isFromGit ? "then run:" : "then increase release.sequence, and run:")
    lines.append("  imagegen secrets set \(fleet)/\(BackupService.repository)\(place)")
    if isFromGit { lines.append("  git add \(shellWord(folder)) && git commit -m 'Add a backup'") }
    lines.append("  imagegen deploy \(fleet)\(place)")
    lines += BackupService.firstRuns("imagegen", on: nodes, of: fleet, place: place)
    lines.append("if a node has never run its services, add --start-empty to the deploy")
    return lines + BackupService.advice(for: fleet, place: place)
  }
}
