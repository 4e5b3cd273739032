internal import CommandLineKit
internal import Diagnostics
internal import Host
internal import NodeConnections

/// The program's inside: from words to an exit status.
public enum Tool {
  /// Runs the command line of this process and returns the exit status. It stays where it is called, but for a command
  /// that waits.
  ///
  /// - Parameters:
  ///   - commit: What the program was built from, as `--version` names it.
  ///   - unset: Removes a variable from this process, so that no program inherits it. That is safe only before threads start.
  public nonisolated(nonsending) static func run(commit: String, isOptimised: Bool, unset: (String) -> Void)
    async -> Int32
  {
    HostStream.hold()
    SudoPassword.shared.set(HostEnvironment.value(SudoPassword.variable))
    unset(SudoPassword.variable)
    HostInterruption.passOn()
    let words = GivenWords.all
    var tool = spec
    tool.commit = commit
    if !isOptimised { tool.versionNote = "This build is not optimised; scripts/build makes one that is." }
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
      OfferedCommand.settle(beside: arguments)
      do {
        let session = try Session(arguments)
        if arguments.under != nil || Session.lab != nil { try LabGateway.admit(arguments, in: session) }
        return try await session.command.init(arguments, in: session).run(in: session).rawValue
      } catch let exit as ForwardedExit {
        return exit.status
      } catch {
        let failure = WrittenFailure(command: arguments.verb, CommandFailure(error))
        return failure.tell(asJSON: arguments.printedFormat == "json")
      }
    }
  }
}
