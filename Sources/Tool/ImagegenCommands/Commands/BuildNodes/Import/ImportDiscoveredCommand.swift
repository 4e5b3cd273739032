internal import CommandLineKit
internal import Diagnostics
internal import NetbootPublishing
internal import NodeImport

/// `imagegen import discovered` adds what machines have reported to a boot server to the node files.
struct ImportDiscoveredCommand: Command {
  private enum Options {
    static let from: OptionSpec = .init("from", .one("ROOT"), help: OptionSpec.pxeDirectory.help)
    static let name: OptionSpec = .init(
      "name", .one("PATTERN"), help: "make new nodes of unknown machines, with names such as r1-%02d")
    static let role: OptionSpec = .init("role", .one("ROLE"), help: "with --name: role of the new nodes")
    static let addresses: OptionSpec = .init(
      "addresses", .one("FIRST-LAST"), help: "addresses for the nodes that have none")
    static let disk: OptionSpec = .init(
      "disk", .one("SIZE"), help: "take the only disk within a tenth of this size as the system disk")
  }

  static let spec: CommandSpec = .init(
    "discovered", summary: "add the MAC addresses and disks that machines have reported to a boot server",
    discussion: """
      Finds each machine's node by its MAC address, serial number or UUID. Any machine on the boot network can report \
      anything, so read the changes before you install. Nothing is armed.
      """,
    usage: "FLEET-DIR --from ROOT",
    operands: [OperandSpec("FLEET-DIR", .one, help: ImportRunner.directoryHelp)],
    options: [
      Options.from, Options.name, Options.role, Options.addresses, Options.disk,
      ImportRunner.dryRun,
    ],
    examples: [
      .init(
        "imagegen import discovered profiles/rack --from /srv/pxe", "complete the nodes of a delivery note")
    ])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = ImportCommand.commonOptions

  private let choices: DiscoveryChoices
  private let location: RootLocation
  private let runner: ImportRunner

  init(_ arguments: ParsedArguments, in session: Session) throws {
    guard let root = arguments.value(of: Options.from) else {
      throw CommandFailure.usage("import discovered needs --from", help: "add --from ROOT, the PXE directory")
    }
    guard arguments.contains(Options.name) || !arguments.contains(Options.role) else {
      throw CommandFailure.usage(
        "--role is for new nodes, which only --name makes", help: "add --name, or remove --role")
    }
    choices = try DiscoveryChoices(
      name: arguments.value(of: Options.name), addresses: arguments.value(of: Options.addresses),
      disk: arguments.value(of: Options.disk))
    location = try RootLocation(warningAbout: root)
    runner = ImportRunner(arguments, role: arguments.value(of: Options.role))
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    guard var work = try runner.openFleet(in: session) else { return .findings }
    let view = try await location.open(secrets: session.secrets, jobs: session.jobs).look(.reports)
    try work.read(machinesOf: view, choices)
    return try runner.finish(&work, pxeDirectory: location.text, in: session)
  }
}
