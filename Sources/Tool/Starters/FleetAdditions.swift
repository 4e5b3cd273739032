public import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
public import Profiles

/// A service that `init` adds to a fleet that exists.
protocol FleetAddition {
  static var service: String { get }
  var file: NewFleet.File { get }
  /// Those that have to run it.
  var nodes: [String] { get }
  /// What the operator has to change in other profiles, as lines.
  var edits: [String] { get }
  /// Those that the operator has to set.
  var givenSecrets: [String] { get }
  /// The lines that follow the deploy.
  ///
  /// - Parameter place: Options that name directories, as a shell reads them.
  func lastSteps(place: [String]) -> [String]
}

/// `init --domain` and `init --backup` for a fleet that exists. Each adds one file, and edits none.
public struct FleetAdditions {
  private let context: FleetContext
  private var additions: [any FleetAddition] = []

  /// - Parameter port: That of the app which gets the domain, as the command line has it.
  public init(_ context: FleetContext, domain: SiteName?, port: String?, hasBackup: Bool)
    throws(CommandFailure)
  {
    self.context = context
    var nodes: [Node] = []
    for name in context.fleet.roster.map(\.name.value) {
      guard let node = NodeResolution.resolve(name, in: context).value?.node else {
        throw .refusal("the profile of \(name) has errors", "run `imagegen check`, and correct them first")
      }
      nodes.append(node)
    }
    if let domain {
      try requireFree(DomainStarter.service)
      additions.append(try DomainStarter(domain, port: port, nodes))
    }
    if hasBackup {
      try requireFree(BackupStarter.service)
      additions.append(try BackupStarter(context, nodes))
    }
  }

  private func requireFree(_ service: String) throws(CommandFailure) {
    guard context.fleet.services.keys.contains(where: { $0.description == service }) else { return }
    throw .refusal(
      "\(context.fleet.name.value) already has a service named \(service)",
      "edit that service, or rename or remove it first")
  }

  /// Writes all files or none, and returns their paths.
  public func write() throws(CommandFailure) -> [String] {
    let files: [NewFleet.File] = additions.map { $0.file }
    let paths: [String] = files.map { context.profiles.folder + "/" + $0.path }
    _ = try NewFiles { (new: inout NewFiles) throws(HostError) in
      for (file, path) in zip(files, paths) { try new.write(Array(file.text.utf8), to: path) }
    }
    return paths
  }

  /// - Parameter places: Options that name directories.
  public func nextSteps(places: [String]) -> [String] {
    let (fleet, folder): (String, String) = (context.fleet.name.value.description, context.profiles.folder)
    let place: [String] = places.map(shellWord)
    let isFromGit: Bool = context.fleet.release.commit != nil
    let names: [String] = additions.map { type(of: $0).service }
    var lines: [String] = additions.flatMap { $0.edits }
    for (name, addition) in zip(names, additions) {
      lines.append("add \(name) to the `services` of " + addition.nodes.joined(separator: ", "))
    }
    lines.append(
      "  (in a node's file without that list, write `services+: [\(names.joined(separator: ", "))]`)")
    lines[0] = "next, " + lines[0]
    lines.append(isFromGit ? "then run:" : "then increase release.sequence, and run:")
    lines += additions.flatMap { $0.givenSecrets }.map {
      "  \(OfferedCommand(.secretsSet, ["\(fleet)/\($0)"] + place))"
    }
    if isFromGit {
      lines.append(
        "  git add \(shellWord(folder)) && git commit -m 'Add \(names.joined(separator: " and "))'")
    }
    lines.append("  \(OfferedCommand(.deploy, [fleet] + place))")
    return lines + additions.reversed().flatMap { $0.lastSteps(place: place) }
  }
}
