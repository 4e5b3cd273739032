internal import Building
internal import DiagnosticRendering
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles

extension Session {
  /// Returns the commands that messages about a fleet offer.
  ///
  /// - Parameters:
  ///   - verb: The present name of this command, if it was typed in a former way.
  ///   - words: What follows the verb of this command.
  ///   - decisions: Options that every `deploy` of this fleet needs again.
  func suggestions(
    _ part: FleetSelection.Part, verb: String? = nil, words: [String],
    decisions: [CommandSuggestions.PersistentOption] = []
  ) -> CommandSuggestions {
    CommandSuggestions(
      fleet: part.context.fleet.name.value.description, verb: verb ?? self.verb, arguments: words,
      persistentOptions: decisions)
  }

  /// Returns the warnings that `check` has for the same nodes.
  func warnings(of selection: FleetSelection) throws(CommandFailure) -> Report {
    try selection.findings(secrets: secrets, out: out).only(.warning)
  }

  /// The log for the progress of a rollout.
  var progressLog: ProgressLog { makeProgressLog(isTimed: false) }

  /// Returns a log for the progress of a rollout, which is silent with `--quiet` or JSON.
  ///
  /// - Parameter isTimed: Whether each line begins with the seconds since now.
  func makeProgressLog(isTimed: Bool) -> ProgressLog {
    let isShown = !isQuiet && format == .text
    return ProgressLog(
      isTerminal: HostTerminal.isTerminal(.standardError), isTimed: isTimed, fit: { FittedText.of($0) },
      write: { if isShown { Console.say($0) } })
  }

  /// Works with the running nodes of a fleet.
  nonisolated(nonsending) func withNodes(
    of part: FleetSelection.Part, verb: String? = nil, words: [String],
    decisions: [CommandSuggestions.PersistentOption] = [],
    _ work: nonisolated(nonsending) (ConnectedFleet) async throws -> Report
  ) async throws -> Report {
    try LabGateway.requireHosts(of: part)
    return try await ConnectedFleet.withConnections(
      to: part.context, outputDirectory: out, secrets: secrets, jobs: jobs,
      suggestions: suggestions(part, verb: verb, words: words, decisions: decisions), progress: progressLog,
      work)
  }
}
