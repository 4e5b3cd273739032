internal import Building
internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Host
internal import NetbootPublishing

/// `imagegen deploy --install`: wipes the disks of machines that wait in an installer, or that run a Linux.
enum InstallCommand {
  static let options = [
    OptionSpec(
      "install",
      help:
        "wipe and install: NixOS with nixos-anywhere, Debian over a running Linux; a waiting Debian gets its passphrases"
    ),
    OptionSpec("kexec", .one("FILE"), help: "with --install: tarball of NixOS's kexec installer"),
    OptionSpec(
      "wipe", .many("DISK"),
      help:
        "with --install: wipe this disk of a machine that is not armed; its serial number, or its size if it has none"
    ),
    OptionSpec("mirror", .one("URL"), help: "with --install: Debian mirror, or file of apt sources"),
  ]

  static func isMeant(_ arguments: ParsedArguments) -> Bool { options.contains { arguments.flag($0.long) } }

  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    let outcome = try await request(session).run(
      session.arguments.operands, profiles: session.profiles, settings: BuildSettings(session),
      compare: {
        session.tell(String(TextTable.text([["NODE", "", "MACHINE", "PROFILE"]] + $0).dropLast()))
      },
      confirm: { confirm($0, session) }, tell: { session.tell($0) })
    let members: [JSONValue.Member] = [
      .init("disks", objects(outcome.disks, ["node", "device", "serial", "size"])),
      .init("comparison", objects(outcome.comparison, ["node", "subject", "machine", "profile"])),
      .init("carriedOut", .bool(outcome.isCarriedOut)),
    ]
    if !outcome.started.isEmpty {
      return try await DeployCommand.run(try rollout(to: outcome.started, session), members: members)
    }
    try session.show(outcome.report, sources: outcome.registry, members: members)
    return outcome.isSilent ? .environment : outcome.report.hasErrors ? .findings : .done
  }

  static func objects(_ rows: [[String]], _ keys: [String]) -> JSONValue {
    .array(rows.map { row in .object(zip(keys, row).map { JSONValue.Member($0, .string($1)) }) })
  }

  /// `deploy NODE… --yes`, with the common options of this command: who has agreed to the wipe wants the release too.
  private static func rollout(to nodes: [String], _ session: Session) throws(CommandFailure) -> Session {
    let words: [String] =
      ["deploy", "--yes"] + nodes + (session.isQuiet ? ["--quiet"] : [])
      + session.arguments.words(of: "profiles", "out", "secrets", "identity", "format", "jobs", "color")
    guard case .run(let arguments) = ToolTable.tool.parse(words) else {
      throw .usage("cannot go on with the release", help: "run `imagegen \(words.joined(separator: " "))`")
    }
    return try Session(arguments)
  }

  private static func confirm(_ rows: [[String]], _ session: Session) -> Bool {
    Console.say(
      "The installation wipes these disks:\n" + TextTable.text([["NODE", "DISK", "SERIAL", "SIZE"]] + rows))
    if !session.arguments.flag("dry-run") {
      if session.arguments.flag("yes") { return true }
      if Console.agrees("Wipe them?") { return true }
    }
    session.tell("nothing was changed; use --yes to install")
    return false
  }

  private static func request(_ session: Session) throws(CommandFailure) -> ArmedInstallation {
    let arguments = session.arguments
    let given = ToolTable.deploy.options.map(\.long).filter(arguments.flag)
    let own = options.map(\.long)
    if !arguments.flag("install"), let option = given.first(where: own.contains) {
      throw .usage("--\(option) has no effect without --install", help: "remove --\(option)")
    }
    if let option = given.first(where: { !(own + ["yes", "dry-run", "pin"]).contains($0) }) {
      throw .usage(
        "--\(option) cannot be combined with --install",
        help: "remove --\(option), and name nodes or one fleet")
    }
    guard !arguments.operands.isEmpty else {
      throw .usage("--install needs a node or a fleet", help: "run `imagegen deploy NODE --install`")
    }
    var request = ArmedInstallation()
    (request.kexec, request.wiped) = (arguments.value("kexec"), arguments.values("wipe"))
    request.mirror = arguments.mirror
    for pin in try DeployOptions(arguments).pins {
      request.pins[String(pin.node.split(separator: "/").last ?? "")] = pin.fingerprint
    }
    // nixos-anywhere would take anything else for a URL.
    do throws(HostError) { if let file = request.kexec { _ = try HostReader(file) } } catch {
      throw .environment(error)
    }
    return request
  }
}
