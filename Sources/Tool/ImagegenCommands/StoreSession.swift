internal import CommandLineKit
internal import Deployment
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
internal import SecretGeneration
internal import SecretKeeping
internal import SecretStore

/// A run of `secrets` or `operators`: one fleet and its store.
struct StoreSession {
  private let session: Session
  private let registry: SourceRegistry
  private var report: Report
  private(set) var secrets: FleetSecrets
  let store: SecretFolder
  let next: NextCommands

  /// `nil` if the profiles have errors, which it shows.
  ///
  /// - Parameters:
  ///   - fleet: `nil` for the only one.
  ///   - naming: How the command names a fleet.
  init?(_ session: Session, fleet: String?, naming: String) throws(CommandFailure) {
    let selection =
      if let fleet { try FleetSelection(profiles: session.profiles, fleet: fleet) } else {
        try FleetSelection(profiles: session.profiles, operands: [])
      }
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
    next = session.nextCommands(part, words: [])
    for name in part.nodes {
      let resolved = FleetLoading.node(name, in: part.context)
      report.merge(resolved.report)
      if let node = resolved.value?.node { secrets.add(node) }
    }
    guard !report.hasErrors else {
      try session.show(report, sources: registry)
      return nil
    }
  }

  /// What completes the store, with the CA keys and passphrases of the command line.
  func completion() throws(CommandFailure) -> StoreCompletion {
    let keys = try CertificateOptions.offlineKeys(session.arguments, of: secrets.fleet).map {
      key throws(CommandFailure) in
      try attempt { () throws(SecretError) in try OfflineKey(of: key.authority, at: key.path, for: store) }
    }
    return StoreCompletion(store, for: secrets, passphrases: try passphrases(), offlineKeys: keys)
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
  /// - Parameter next: What to do after a success.
  func finish(next: String?, _ work: () throws(SecretError) -> StoreOutcome) throws(CommandFailure)
    -> ExitStatus
  {
    var report = report
    var notes: [String] = []
    do throws(SecretError) {
      let outcome = try work()
      report.merge(outcome.report)
      notes = outcome.notes
    } catch {
      switch error {
      case .flawed, .busy, .foreign: report.add(error.finding(in: store))
      default: throw error.failure
      }
    }
    if !report.hasErrors { notes.forEach(session.tell) }
    try session.show(report, sources: registry)
    for note in report.hasErrors ? notes : [next].compactMap(\.self) { session.tell(note) }
    let isLacking = report.diagnostics.contains { $0.code == CertificateRules.missingMaterial.code }
    return report.hasErrors || isLacking ? .findings : .done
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

  /// Says what something costs, and returns if --yes or the person at the terminal accepts that.
  func confirm(_ costs: String, _ question: String) throws(CommandFailure) {
    Console.say(costs + "\n")
    guard !session.arguments.flag("yes"), !Console.agrees(question) else { return }
    throw CommandFailure(
      status: .findings, message: "nothing was changed", help: "add --yes if you accept this")
  }

  /// Passphrases of CA keys: from files, or from whoever sits at the terminal.
  private func passphrases() throws(CommandFailure) -> Passphrases {
    var given: [[UInt8]] = []
    for path in session.arguments.values("passphrase-file") {
      do throws(HostError) {
        let bytes =
          try path == "-" ? HostStream.readStandardInput(limit: 4096) : HostFile.read(path, limit: 4096)
        given.append(Passphrases.text(ofFile: bytes))
      } catch {
        throw .environment(error)
      }
    }
    return Passphrases(given) { file in
      guard HostQuestion.isPossible else { return nil }
      Console.say("Passphrase of \(file): ")
      defer { Console.say("\n") }
      return HostQuestion.hiddenAnswer()
    }
  }
}
