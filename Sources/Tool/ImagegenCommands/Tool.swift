internal import CommandLineKit
public import Diagnostics
internal import Host

/// The program's inside: from words to an exit status.
public enum Tool {
  /// Runs the command line of this process and returns the exit status. It stays where it is called, but for a command
  /// that waits.
  ///
  /// - Parameters:
  ///   - commit: What the program was built from, as `--version` names it.
  ///   - languageServer: What `lsp` runs.
  public nonisolated(nonsending) static func run(
    commit: String, languageServer: () throws(CommandFailure) -> ExitStatus
  ) async -> Int32 {
    HostStream.hold()
    let words = GivenWords.all
    var tool = ToolTable.tool
    tool.commit = commit
    switch tool.parse(words) {
    case .help(let text), .version(let text):
      do throws(CommandFailure) { try Console.print(text) } catch {
        return WrittenFailure(command: "help", error).tell(asJSON: false)
      }
      return ExitStatus.done.rawValue
    case .failure(let message):
      if let failure = WrittenFailure(message, words) { return failure.tell(asJSON: true) }
      Console.say(message)
      return ExitStatus.usage.rawValue
    case .run(let arguments):
      do throws(CommandFailure) {
        return try await Self.run(arguments, languageServer)
      } catch {
        return WrittenFailure(command: arguments.verb, error).tell(
          asJSON: arguments.printedFormat == "json")
      }
    }
  }

  private nonisolated(nonsending) static func run(
    _ arguments: ParsedArguments, _ languageServer: () throws(CommandFailure) -> ExitStatus
  ) async throws(CommandFailure) -> Int32 {
    let session = try Session(arguments)
    if arguments.under != nil || Session.lab != nil { try LabCommand.admit(session) }
    if arguments.verb == "lsp" { return try languageServer().rawValue }
    // ssh passes on any status of a node's command.
    return try await arguments.verb == "ssh" ? SSHCommand.run(session) : status(of: session).rawValue
  }

  private nonisolated(nonsending) static func status(of session: Session) async throws(CommandFailure)
    -> ExitStatus
  {
    let arguments = session.arguments
    switch arguments.verb {
    case let verb where Reach(of: verb) == .lab: return try await LabCommand.run(session)
    case "init": return try await InitCommand.run(session)
    case "list": return try ListCommand.run(session)
    case "pin": return try PinCommand.run(session)
    case "check": return try CheckCommand.run(session)
    case "build": return try await BuildCommand.run(session)
    case "diff": return try DiffCommand.run(session)
    case "lint": return try await LintCommand.run(session)
    case "review": return try await ReviewCommand.run(session)
    case "explain": return try ExplainCommand.run(session)
    case "graph": return try GraphCommand.run(session)
    case "simulate": return try SimulateCommand.run(session)
    case "bringup": return try await BringUpCommand.run(session)
    case "secrets": return try SecretsCommand.run(session)
    case "operators": return try OperatorsCommand.run(session)
    case "publish", "boot list", "boot arm", "boot disarm", "boot installed", "boot reports", "boot retire",
      "boot rollback", "boot collect":
      return try await PublishCommand.run(session)
    case "image": return try await ImageCommand.run(session)
    case "prove": return try await ProveCommand.run(session)
    case "serve": return try await ServeCommand.run(session)
    case "deploy" where InstallCommand.isMeant(arguments): return try await InstallCommand.run(session)
    case "deploy", "rollback": return try await DeployCommand.run(session)
    case "status": return try await StatusCommand.run(session)
    case "disk replace": return try await DiskCommand.run(session)
    case "history": return try await HistoryCommand.run(session)
    case "logs": return try await LogsCommand.run(session)
    case "run": return try await RunCommand.run(session)
    case "schema": return try SchemaCommand.run(session)
    case "completions": return try CompletionsCommand.run(session)
    default: return try ManCommand.run(session)
    }
  }
}
