internal import Building
internal import CommandLineKit
internal import DebianInstallation
internal import DiagnosticRendering
internal import Diagnostics
internal import DiskGuard
internal import Encodings
internal import Host
internal import NetbootPublishing
internal import Pipeline

/// `imagegen install`: wipes the disks of machines that wait in an installer, or that run a Linux.
enum InstallCommand {
  nonisolated(nonsending) static func run(_ options: DeployOptions, _ session: Session)
    async throws(CommandFailure) -> ExitStatus
  {
    let request: ArmedInstallation = try request(options, session)
    let selection: FleetSelection = try options.operands.nodes.select(
      in: session.profiles, places: session.places)
    var report: Report = try session.warnings(of: selection)
    // The operator has to see them before the question.
    if session.format == .text, !report.diagnostics.isEmpty {
      try session.show(report, sources: selection.registry)
      report = Report()
    }
    let outcome = try await request.run(
      session.arguments.operands, profiles: session.profiles, settings: BuildSettings(session),
      compare: {
        session.tell(String(TextTable.text([["NODE", "", "MACHINE", "PROFILE"]] + $0).dropLast()))
      },
      confirm: { confirm($0, session) }, tell: { session.tell($0) })
    let members: [JSONValue.Member] = [
      .init("disks", outcome.disks.json),
      .init("comparison", objects(outcome.comparison, ["node", "subject", "machine", "profile"])),
      .init("carriedOut", .bool(outcome.isCarriedOut)),
    ]
    if !outcome.started.isEmpty {
      let next: Session = try rollout(to: outcome.started, session)
      return try await DeployCommand.run(DeployOptions(next.arguments), next, after: members)
    }
    report.merge(outcome.report)
    try session.show(report, sources: outcome.registry, members: members)
    return outcome.isSilent ? .environment : outcome.report.hasErrors ? .findings : .done
  }

  static func objects(_ rows: [[String]], _ keys: [String]) -> JSONValue {
    .array(rows.map { row in .object(zip(keys, row).map { JSONValue.Member($0, .string($1)) }) })
  }

  /// `deploy NODE… --yes`, with the common options of this command: who has agreed to the wipe wants the release too.
  static func rollout(to nodes: [String], _ session: Session) throws(CommandFailure) -> Session {
    let words: [String] =
      ["deploy", "--yes"] + nodes + (session.isQuiet ? ["--quiet"] : [])
      + session.arguments.words(of: "profiles", "out", "secrets", "identity", "format", "jobs", "color")
    guard case .run(let arguments) = ToolTable.tool.parse(words) else {
      throw .usage(
        "cannot continue with the release", help: "run `\(OfferedCommand(.deploy, nodes + ["--yes"]))`")
    }
    return try Session(arguments)
  }

  static func confirm(_ disks: [OrderedDisk], _ session: Session) -> Bool {
    if !disks.isEmpty { Console.say("The installation wipes these disks:\n" + disks.table) }
    if !session.arguments.flag("dry-run") {
      if session.arguments.flag("yes") { return true }
      if Console.agrees(disks.isEmpty ? "Go on?" : "Wipe them?") { return true }
    }
    session.tell("nothing was changed; use --yes to install")
    return false
  }

  private static func request(_ options: DeployOptions, _ session: Session) throws(CommandFailure)
    -> ArmedInstallation
  {
    let arguments = session.arguments
    var request = ArmedInstallation()
    (request.kexec, request.wiped) = (try kexec(arguments), arguments.values("wipe"))
    request.root = try arguments.rootOptions()
    for pin in options.pins {
      request.pins[String(pin.node.split(separator: "/").last ?? "")] = pin.fingerprint
    }
    return request
  }

  /// nixos-anywhere would take anything but a file for a URL.
  static func kexec(_ arguments: ParsedArguments) throws(CommandFailure) -> String? {
    guard let file = arguments.value("kexec") else { return nil }
    do throws(HostError) { _ = try HostReader(file) } catch { throw .environment(error) }
    return file
  }
}
