internal import Building
internal import CommandLineKit
internal import Diagnostics
internal import FleetModel
internal import Host
internal import Labs
internal import NodeConnections
internal import Pipeline
internal import Power
internal import Profiles

/// Moves a command into the network of a lab, and keeps out the commands whose effects would not stay there.
enum LabGateway {
  /// Runs the command line again in the lab's network, unless this process is there already.
  ///
  /// Returns only in that network, and only for a command whose effects stay in the lab.
  static func admit(_ arguments: ParsedArguments, in session: Session) throws {
    let command = session.command
    if command.scope == .hardware { throw BMCSurvey.inLab }
    if command.scope == .outside {
      throw CommandFailure.usage(
        "`\(session.verb)` works on a boot server, which must not get the lab's keys, and a lab's hosts do not boot from the network",
        help: "to try a boot, see docs/machines/network-boot.md")
    }
    guard Session.lab == nil else { return }
    guard command == BuildCommand.self || command == DeployCommand.self || command == UpgradeCommand.self
    else { throw try enter(session.ownLab) }
    // A mistake in the command line must not wait for the build steps.
    if command == UpgradeCommand.self { _ = try UpgradeCommand(arguments, in: session) }
    let skipsBuildSteps =
      try command == DeployCommand.self && DeployCommand(arguments, in: session).payload == .secrets
    try fetchAndBuild(
      with: BuildOptions(arguments), offersPackages: command != BuildCommand.self,
      skipsBuildSteps: skipsBuildSteps, in: session)
    throw try enter(session.ownLab, words: GivenWords.all.filter { $0 != OptionSpec.rebuild.spelling })
  }

  /// Throws if this process runs in a lab of another fleet, where none of the selected nodes could be reached.
  static func requireHosts(of part: FleetSelection.Part) throws {
    guard let lab = Session.lab, let own = lab.fleet else { return }
    let name = "\(part.context.fleet.name.value)"
    guard own != name, !part.nodes.contains(where: lab.hosts.contains) else { return }
    throw CommandFailure(
      status: .findings, message: "the lab runs the fleet \(own), and not \(name)",
      help:
        "name \(own) or one of its nodes; or run `\(imagegen: .labDown)`, and then `\(imagegen: .labUp, name)`"
    )
  }

  /// Fetches the packages and runs the build steps of the lab's fleet, as nothing can be fetched from inside the lab.
  ///
  /// Errors in the profiles are left to the command that runs there.
  static func fetchAndBuild(
    with build: BuildOptions, offersPackages: Bool, skipsBuildSteps: Bool = false, in session: Session
  ) throws {
    let fleet = try session.ownLab.requireUp()
    guard
      let selection = try? FleetSelection(profiles: session.profiles, fleet: fleet, places: session.places),
      let part = selection.parts.first
    else { return }
    if offersPackages { try offerPackages(for: part, in: session) }
    let settings = build.makeSettings(in: session, skipsBuildSteps: skipsBuildSteps)
    let report = try BuildSteps(part: part, settings: settings).run()
    guard report.hasErrors else {
      // The report belongs to the command in the lab.
      for warning in report.diagnostics { Console.say("warning: \(warning.message)\n") }
      return
    }
    try session.show(report, sources: selection.registry)
    throw CommandFailure(
      status: .findings, message: "a build step has failed, so the lab is unchanged", help: nil)
  }

  /// Downloads the packages that the lab's hosts need, so that their apt can install them.
  private static func offerPackages(for part: FleetSelection.Part, in session: Session) throws {
    let lab = session.ownLab
    let nodes = lab.hosts.compactMap { FleetLoading.node($0, in: part.context).value?.node }
    try LabStart(
      lab, fleet: part.context.fleet, nodes: nodes, chosen: lab.hosts, profiles: part.context.profiles.folder,
      tell: session.tell
    )
    .offerPackages()
  }

  /// Replaces this process with imagegen in the lab's network. Returns the error if that fails.
  ///
  /// - Parameter variables: Further environment variables, as `NAME=VALUE`.
  static func enter(_ lab: Lab, variables: [String] = [], words: [String] = GivenWords.all) throws
    -> CommandFailure
  {
    try lab.requireUp()
    let command = lab.visit([try OwnProgram.path()] + words)
    return .environment(
      HostProgram.replace(by: ["bash"] + command, adding: variables + SudoPassword.shared.handedOn))
  }
}
