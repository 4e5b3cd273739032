internal import CommandLineKit
internal import Diagnostics
internal import NetbootPublishing

extension OptionSpec {
  static let pxeDirectory: OptionSpec = .init(
    "to", .one("DIR"), help: "PXE directory, or [USER@]HOST:DIR for one on another host")
  static let localPXEDirectory: OptionSpec = .pxeDirectory.withHelp("PXE directory")
}

extension ParsedArguments {
  /// Returns the value of `--to`, or throws a usage error if it is missing.
  func requirePXEDirectory() throws(CommandFailure) -> String {
    guard let path = value(of: .pxeDirectory) else {
      throw .usage(
        "\(verb) needs --to DIR, the PXE directory",
        help: "add --to and the PXE directory, such as --to /srv/pxe")
    }
    return path
  }

  /// Throws a usage error unless the command line has either node names or `--all`.
  ///
  /// - Parameter example: The selection that the help line shows.
  func requireNodesOrAll(suggesting example: String = "NODE") throws(CommandFailure) {
    let root = try requirePXEDirectory()
    guard contains(.allNodes) == !operands.isEmpty else { return }
    throw .usage(
      operands.isEmpty ? "\(verb) needs a node name or --all" : "--all cannot be combined with node names",
      help: "run `\(OfferedCommand(typed: verb, [example, "--to", root]))`")
  }
}

extension RootLocation {
  /// Parses the location of a PXE directory, and logs a warning if a local one looks like that of a host.
  init(warningAbout text: String) throws(CommandFailure) {
    try self.init(text)
    if let warning { Console.warn(warning) }
  }

  /// Changes the state of nodes in this PXE directory, and logs the outcome.
  nonisolated(nonsending) func perform(_ action: RootAction, on nodes: [String], in session: Session)
    async throws
  {
    let outcome = try await open(secrets: session.secrets, jobs: session.jobs).perform(action, on: nodes)
    log(outcome, in: session)
  }

  /// Logs what a change of this PXE directory has done, with its warnings and the next step.
  func log(_ outcome: RootOutcome, in session: Session) {
    session.tell(outcome.summary)
    for note in outcome.notes { session.tell("note: \(note)") }
    outcome.warnings.forEach(Console.warn)
    if let command = outcome.enabling {
      session.tell("next, renew the boot server's units: `\(there(command))`")
    }
  }
}
