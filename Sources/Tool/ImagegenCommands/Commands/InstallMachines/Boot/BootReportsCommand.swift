internal import CommandLineKit
internal import Diagnostics
internal import Encodings
internal import NetbootPublishing

/// `imagegen boot reports` reads a web server's log, and marks the nodes that reported their installation.
struct BootReportsCommand: Command {
  private enum Options {
    static let follow: OptionSpec = .init(
      "follow", short: "f", help: "keep running, and read what is added to the log")
  }

  static let spec: CommandSpec = .init(
    "reports", summary: "mark nodes that reported their installation as installed", usage: "LOG --to DIR",
    operands: [OperandSpec("LOG", .one, help: "access log of the HTTP server")],
    options: [Options.follow, .localPXEDirectory],
    examples: [
      .init(
        "imagegen boot reports /var/log/nginx/access.log --follow --to /srv/pxe",
        "do it as reports arrive")
    ])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = BootCommand.commonOptions

  private let logPath: String
  private let follows: Bool
  private let location: RootLocation

  init(_ arguments: ParsedArguments, in session: Session) throws {
    logPath = arguments.operands[0]
    follows = arguments.contains(Options.follow)
    location = try RootLocation(warningAbout: arguments.requirePXEDirectory())
    try location.requireLocal(for: "boot reports")
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    let root = LocalRoot(location.text, secrets: session.secrets, jobs: session.jobs)
    let logOutcome: (RootOutcome) -> Void = { location.log($0, in: session) }
    if follows {
      try await root.follow(reports: logPath, changed: logOutcome) {
        Console.warn("\($0.message); trying again")
      }
    }
    if let outcome = try await root.take(reports: logPath) {
      logOutcome(outcome)
    } else {
      session.tell(
        "read \(logPath): no node has reported an installation; `\(imagegen: .bootList, "--to", shellWord(location.text))` shows what the machines have reported"
      )
    }
    return .done
  }
}
