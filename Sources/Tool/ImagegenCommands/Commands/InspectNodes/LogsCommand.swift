internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import Pipeline
internal import Profiles
internal import RemoteCommands
internal import Synchronization

/// `imagegen logs` prints the journals of running nodes.
struct LogsCommand: Command {
  private enum Options {
    static let follow: OptionSpec = .init("follow", short: "f", help: "keep running, and show new entries")
    static let lines: OptionSpec = .init(
      "lines", short: "n", .one("N"),
      help: "show the last N entries of each node, or `all`; default: 100, and all with --since")
    static let since: OptionSpec = .init(
      "since", .one("TIME"),
      help: "show entries of the last 10min or 2h, or from a time in UTC on, such as '2026-01-31 12:00'")
    static let showSecrets: OptionSpec = .init(
      "show-secrets", help: "show the node's secrets too, which otherwise become [secret]")
  }

  static let spec: CommandSpec = .init(
    "logs", summary: "show the journals of running nodes, merged by time",
    discussion: """
      Shows what the services wrote and what systemd wrote about them, each line with the time in UTC and the node's \
      name. Changes nothing. A node that does not answer is named while the others go on; the exit status is then 3. \
      With one fleet, its name can be left out.
      """,
    operands: [
      OperandSpec(
        "SERVICE", .optional,
        help: "service name, or a unit with its suffix; default: all services of each node"),
      .nodesOfOnlyFleet,
    ],
    options: [
      Options.follow, Options.lines, Options.since, Options.showSecrets, .fleet, .allNodes,
    ],
    examples: [
      .init("imagegen logs -f", "follow all services on all nodes of the only fleet"),
      .init("imagegen logs etcd node01 node02 --since 10min", "show what etcd wrote on two nodes"),
      .init("imagegen logs ssh.service --fleet etcd -n 5", "show the last entries of a unit of the system"),
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = [.project, .jobs, .talk]

  private var choice: FleetJournal.Options = .init()
  private let selection: FleetSelection
  private let repeatedArguments: [String]

  init(_ arguments: ParsedArguments, in session: Session) throws {
    choice.follows = arguments.contains(Options.follow)
    choice.showsSecrets = arguments.contains(Options.showSecrets)
    choice.since = try arguments.value(of: Options.since).map(Self.parseTime)
    choice.lineLimit = try Self.parseLineLimit(
      arguments.value(of: Options.lines) ?? (choice.since == nil ? "100" : "all"))
    (choice.serviceOrUnit, selection) = try Self.resolveOperands(arguments, in: session)
    repeatedArguments =
      arguments.operands
      + arguments.repeatedArguments(
        for: .fleet, Options.since, Options.lines, .allNodes, Options.follow, Options.showSecrets)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    let choice = choice
    // A document needs an end, so `--follow` gives a line for each entry, and its findings as text.
    let isDocument = session.format == .json && !choice.follows
    let isText = session.format == .text
    let collected = Mutex<[JSONValue]>([])
    let report = try await session.withChosenNodes(of: selection, words: repeatedArguments) { nodes in
      let width = nodes.map(\.label.count).max() ?? 0
      let journal = try FleetJournal(of: nodes, options: choice) { entries throws in
        if isDocument {
          collected.withLock { $0 += entries.map(\.json) }
        } else {
          try Console.print(
            entries.flatMap { isText ? Array($0.text(nameWidth: width).utf8) : $0.json.compact + [10] })
        }
      }
      return try await journal.read { report in
        guard choice.follows else { return }
        for finding in report.diagnostics {
          Console.say(DiagnosticRenderer.harmless("imagegen: " + finding.message) + "\n")
        }
      }
    }
    let entries = JSONValue.Member("entries", .array(collected.withLock { $0 }))
    try session.show(report, sources: selection.registry, members: [entries], as: isDocument ? nil : .text)
    return report.rolloutStatus
  }

  /// Returns the number that `--lines` gives, or nil for `all`.
  private static func parseLineLimit(_ word: String) throws -> Int? {
    if word == "all" { return nil }
    guard let number = Int32(word), number >= 0 else {
      throw CommandFailure.usage("--lines needs a number or `all`, not `\(word)`")
    }
    return Int(number)
  }

  /// Returns the value of `--since` as journalctl reads it.
  ///
  /// Before systemd 255, that is not the form in which `logs` prints times.
  private static func parseTime(_ word: String) throws -> String {
    if let span = TimeSpan(word) { return "-\(span.milliseconds)ms" }
    guard word.contains(where: { !$0.isNumber }) else {
      throw CommandFailure.usage(
        "--since needs a time, not `\(word)`", help: "use, for example: 10min, or '2026-01-31 12:00'")
    }
    let parts = word.split(separator: "T")
    guard parts.count == 2, parts[0].count == 10, parts[1].first?.isNumber == true else { return word }
    return "\(parts[0]) \(parts[1].hasSuffix("Z") ? parts[1].dropLast() : parts[1])"
  }

  /// Loads the fleets, and splits the operands into a service or unit and a selection of nodes.
  ///
  /// The first operand is a service wherever one has that name: a fleet is often called after its service.
  private static func resolveOperands(_ arguments: ParsedArguments, in session: Session) throws -> (
    serviceOrUnit: String?, selection: FleetSelection
  ) {
    let profiles = session.profiles
    let select = { (names: [String]) throws(CommandFailure) in
      try NodeOperands(arguments, in: session, names: names).select(in: profiles, reading: .salvaging)
    }
    let names = arguments.operands
    guard let first = names.first else { return (nil, try select([])) }
    let rest = Array(names.dropFirst())
    if first.contains(".") { return (first, try select(rest)) }
    guard let name = Name(first) else { return (nil, try select(names)) }
    if arguments.contains(.allNodes) || arguments.contains(.fleet) { return (first, try select(rest)) }

    let known = try FleetSelection(profiles: profiles, operands: rest, takesFleets: true, reading: .salvaging)
    let having = known.parts.map(\.context.fleet).filter { $0.services[name] != nil }.map(\.name.value)
    if !having.isEmpty {
      guard rest.isEmpty else { return (first, known) }
      guard having.count == 1 || having.contains(name) else {
        throw CommandFailure.usage(
          "several fleets have a service \(first): " + having.map(\.description).joined(separator: ", "),
          help: "run `\(imagegen: .logs, first, "FLEET")`")
      }
      return (
        first,
        try FleetSelection(
          profiles: profiles, fleet: "\(having.count == 1 ? having[0] : name)", reading: .salvaging)
      )
    }
    do throws(CommandFailure) { return (nil, try select(names)) } catch {
      guard error.status == .findings else { throw error }
      // A fleet with errors may well have the service.
      if known.report.hasErrors { return (first, known) }
      let others = known.parts.flatMap { $0.context.fleet.services.keys + $0.nodes.prefix(2000) }
      throw CommandFailure(
        status: .findings, message: "no service, node or fleet named \(first)",
        help: Suggestion.nearest(to: first, in: others.map(\.description).sorted()).map {
          "did you mean \($0)?"
        }
          ?? "run `imagegen list` to see them; write a unit with its suffix: \(first).service")
    }
  }
}
