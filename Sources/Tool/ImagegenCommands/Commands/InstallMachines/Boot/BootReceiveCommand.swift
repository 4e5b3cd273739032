internal import CommandLineKit
internal import Diagnostics
internal import Host
internal import NetbootPublishing

/// `imagegen boot receive` runs on a boot server, and answers the commands that reach it over SSH.
struct BootReceiveCommand: Command {
  private enum Options {
    static let only: OptionSpec = .init(
      "only", .choice(["publish"]), help: "let the key list and publish, but change no machine's state")
    static let fleet: OptionSpec = .init("fleet", .one("FLEET"), help: "let the key change only this fleet")
  }

  static let spec: CommandSpec = .init(
    "receive", summary: "answer commands that have --to HOST:DIR; ssh runs this on the boot server",
    usage: "--to DIR [--only publish] [--fleet FLEET]",
    options: [.localPXEDirectory, Options.only, Options.fleet],
    examples: [
      .init("imagegen boot receive --to /srv/pxe --only publish", "the forced command of a key for CI")
    ])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = BootCommand.commonOptions

  private let location: RootLocation
  private let onlyPublishes: Bool
  private let fleetName: String?

  init(_ arguments: ParsedArguments, in session: Session) throws {
    location = try RootLocation(warningAbout: arguments.requirePXEDirectory())
    try location.requireLocal(for: "boot receive")
    onlyPublishes = arguments.contains(Options.only)
    fleetName = arguments.value(of: Options.fleet)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    guard !HostTerminal.isTerminal(0) else {
      throw CommandFailure.usage(
        "boot receive talks to imagegen, and not to a terminal",
        help: "run `\(imagegen: .publish, "--all", "--to", "HOST:DIR")` on the other machine")
    }
    let root = LocalRoot(location.text, secrets: session.secrets, jobs: session.jobs)
    var receiver = try RootReceiver(root, onlyPublishes: onlyPublishes, fleet: fleetName)
    try await receiver.run()
    return .done
  }
}
