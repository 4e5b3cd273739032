internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
internal import SecretKeeping
internal import SecretStore

/// A run of `secrets` or `operators`: one fleet and its store.
struct StoreSession {
  private let session: Session
  private let registry: SourceRegistry
  private var report: Report
  @Indirect private(set) var secrets: FleetSecrets
  let store: SecretFolder
  let next: CommandSuggestions
  @Indirect private(set) var profiles: ProfileSet

  /// `nil` if the profiles have errors, which it shows.
  ///
  /// - Parameters:
  ///   - fleet: `nil` for the only one.
  ///   - naming: How the command names a fleet.
  ///   - takesNode: Whether the name of a node stands for its fleet.
  init?(_ session: Session, fleet: String?, naming: String, takesNode: Bool = false) throws(CommandFailure) {
    var selection: FleetSelection =
      switch fleet {
      case let word? where takesNode:
        try FleetSelection(profiles: session.profiles, fleetOrNode: word, reading: .lenient)
      case let word?: try FleetSelection(profiles: session.profiles, fleet: word, reading: .lenient)
      case nil: try FleetSelection(profiles: session.profiles, operands: [], reading: .lenient)
      }
    selection = try selection.having(.secrets)
    selection.widen()
    guard selection.parts.count < 2 else {
      let names = selection.parts.map(\.context.fleet.name.value.description).joined(separator: ", ")
      throw .usage("\(session.profiles) has several fleets: \(names)", help: "name one with \(naming)")
    }
    guard let part = selection.parts.first, !selection.report.hasErrors else {
      try session.show(selection.report, sources: selection.registry)
      return nil
    }
    (self.session, registry, report) = (session, selection.registry, selection.report)
    secrets = FleetSecrets(part.context.fleet, profiles: part.context.profiles.folder)
    store = session.secrets.folder(of: part.context.fleet.name.value)
    (next, profiles) = (session.suggestions(part, words: []), part.context.profiles)
    let outline = part.context.withoutFileContents.awaitingHardware
    for name in part.nodes {
      let resolved = FleetLoading.node(name, in: outline)
      report.merge(resolved.report)
      if let node = resolved.value?.node { secrets.add(node) }
    }
    guard !report.hasErrors else {
      try session.show(report, sources: registry)
      return nil
    }
  }

  /// Returns the fleet that operands of the form `FLEET/NAME` name, or throws `error` if they name several.
  static func findFleetName(in operands: [String], ifSeveral error: CommandFailure) throws(CommandFailure)
    -> String?
  {
    let fleets = Set(operands.compactMap { splitName($0).fleet })
    guard fleets.count < 2 else { throw error }
    return fleets.first
  }

  /// Splits `NAME` or `FLEET/NAME` into the fleet, if there is one, and the name.
  static func splitName(_ word: String) -> (fleet: String?, name: String) {
    let words = word.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false).map(
      String.init)
    return (words.dropLast().first, words[words.count - 1])
  }

  /// Reads the CA keys and passphrases that the options name, and returns what creates the store's missing secrets.
  func makeCompletion(with options: AuthorityKeyOptions = .init()) throws(CommandFailure) -> StoreCompletion {
    let keys = try options.resolveOfflineKeys(of: secrets.fleet)
    var files: [[UInt8]] = []
    for path in options.passphraseFiles {
      do throws(HostError) {
        files.append(try Self.readInput(at: path, namedBy: "--passphrase-file", limit: 4096))
      } catch {
        throw .environment(error)
      }
    }
    return try attempt { () throws(SecretError) in
      try StoreCompletion(store, for: secrets, offlineKeys: keys, passphraseFiles: files) { file in
        HostQuestion.isPossible ? HostQuestion.hiddenAnswer(to: "Passphrase of \(file): ") : nil
      }
    }
  }

  /// Runs a step of the store.
  func attempt<Value>(_ work: () throws(SecretError) -> Value) throws(CommandFailure) -> Value {
    do throws(SecretError) { return try work() } catch {
      let finding = error.finding(in: store)
      throw CommandFailure(status: error.failure.status, message: finding.message, help: finding.help)
    }
  }

  /// Does the command's work, and says what came of it.
  ///
  /// - Parameters:
  ///   - next: What to do after a success.
  ///   - delivery: The same, if the store has changed.
  func finish(next: String?, delivery: String? = nil, _ work: () throws(SecretError) -> StoreOutcome)
    throws(CommandFailure)
    -> ExitStatus
  {
    var outcome = StoreOutcome()
    do throws(SecretError) { outcome = try work() } catch {
      switch error {
      case .flawed, .busy, .foreign: outcome.report.add(error.finding(in: store))
      default: throw error.failure
      }
    }
    var report = report
    report.merge(outcome.report)
    if !report.hasErrors { outcome.notes.forEach(session.tell) }
    try session.show(report, sources: registry)
    let steps: [String?] = outcome.hasChanged ? [UncommittedFiles(of: store).advice, delivery, next] : [next]
    for note in report.hasErrors ? outcome.notes : steps.compactMap(\.self) { session.tell(note) }
    return report.hasErrors || outcome.isIncomplete ? .findings : .done
  }

  /// Prints the answer of a command that only reads.
  func answer(_ text: [UInt8], json member: JSONValue.Member) throws(CommandFailure) -> ExitStatus {
    if session.format == .text {
      try Console.print(text)
    } else {
      try session.show(Report(), sources: registry, members: [member])
    }
    return .done
  }

  /// Prints what a change costs, and throws unless `--yes` or the person at the terminal accepts that.
  func confirm(_ costs: String, question: String, consent: ConsentOptions) throws(CommandFailure) {
    let confirmation = Confirmation(
      question: question, consent: consent)
    let decision = confirmation.request { Console.say(costs + "\n") }
    guard case .stopped(let status) = decision else { return }
    throw CommandFailure(status: status, message: "nothing was changed", help: "add --yes if you accept this")
  }

  /// Reads a file or a pipe that the command line names. The path `-` means standard input.
  static func readInput(at path: String, namedBy origin: String, limit: Int) throws(HostError) -> [UInt8] {
    try path == "-"
      ? HostStream.readStandardInput(limit: limit) : KeyText.read(path, namedBy: origin, limit: limit)
  }
}
