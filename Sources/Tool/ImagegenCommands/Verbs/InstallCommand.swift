internal import Building
internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Host
internal import NetbootPublishing

/// `imagegen deploy --install`: wipes the disks of machines that wait in an installer.
enum InstallCommand {
  static let options = [
    OptionSpec(
      "install",
      help: "wipe and install armed machines: NixOS with nixos-anywhere; Debian gets its disk passphrases"),
    OptionSpec("kexec", .one("FILE"), help: "with --install: tarball of NixOS's kexec installer"),
    OptionSpec(
      "wipe", .many("SERIAL"), help: "with --install: wipe this disk of a machine that runs a NixOS installer"
    ),
  ]

  static func isMeant(_ arguments: ParsedArguments) -> Bool { options.contains { arguments.flag($0.long) } }

  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    let outcome = try await request(session).run(
      session.arguments.operands, profiles: session.profiles, settings: BuildSettings(session),
      confirm: { confirm($0, session) }, tell: { session.tell($0) })
    let disks = outcome.disks.map { row in
      JSONValue.object(
        zip(["node", "device", "serial", "size"], row).map { JSONValue.Member($0, .string($1)) })
    }
    try session.show(
      outcome.report, sources: outcome.registry,
      members: [.init("disks", .array(disks)), .init("carriedOut", .bool(outcome.isCarriedOut))])
    return outcome.isSilent ? .environment : outcome.report.hasErrors ? .findings : .done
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
