internal import Bundles
public import InstallerCalls

/// The program `imagegen-install`, which runs one command on a node.
public enum InstallerProgram {
  /// The program's version, which is that of the tool that ships it.
  public static let version: String = "0.7.0"

  /// Returns whether a command keeps running when its connection is lost.
  ///
  /// The filter `blank` ends with its reader, and so ends the program that feeds it.
  public static func outlivesClient(_ arguments: [String]) -> Bool {
    arguments.first != CommandName.blank.rawValue
  }

  /// Runs a command line and returns its exit status.
  ///
  /// - Parameters:
  ///   - arguments: The arguments after the program's name.
  ///   - calls: The system calls, which tests replace.
  ///   - isJournal: Whether the log goes to the journal, and is therefore written as JSON lines.
  ///   - credentials: The directory with the credentials of the unit that runs the program.
  ///   - write: Writes bytes to standard output or standard error.
  public static func run(
    _ arguments: [String], calls: any InstallerCalls, isJournal: Bool = false, credentials: String? = nil,
    write: @escaping (_ bytes: [UInt8], _ isStandardError: Bool) -> Void
  ) -> Int32 {
    // These two texts are the program's own, so the console need not sanitize them.
    if arguments.contains("--help") || arguments.first == "help" {
      for line in HelpText.lines { write(Array("\(line)\n".utf8), false) }
      return ExitCode.done.rawValue
    }
    if arguments.contains("--version") {
      write(Array("imagegen-install \(version)\n".utf8), false)
      return ExitCode.done.rawValue
    }
    let console = Console(calls: calls, write: write)
    console.isJSON = isJournal || arguments.contains("--json")
    do throws(InstallerError) {
      let parsed = try ParsedArguments(arguments)
      parsed.resolvePaths(in: calls.workingDirectory())
      parsed.firstBoot.credentialsDirectory = credentials
      let name = try parsed.commandName()
      let command = try InstallerCommand(name, arguments: parsed)
      try parsed.validateOptions(for: name)
      console.operation = name.rawValue
      return run(command, named: name, options: parsed.global, calls: calls, console: console)
    } catch {
      console.logUsageError(error.message)
      return usageStatus(for: arguments)
    }
  }

  /// Opens the node's root, runs a command on it, and reports and records the outcome.
  private static func run(
    _ command: InstallerCommand, named name: CommandName, options: GlobalOptions, calls: any InstallerCalls,
    console: Console
  ) -> Int32 {
    let root = calls.openNamed(options.root, isFolder: true)
    guard root >= 0 else {
      console.logUsageError("cannot open the root \(options.root): \(NodeErrno(-root).text)")
      return usageStatus(for: [name.rawValue])
    }
    defer { _ = calls.close(root) }
    if options.root != "/", isSystemRoot(root, calls: calls) { options.root = "/" }
    let context = InstallerContext(
      tree: NodeTree(calls: calls, root: root), options: options, console: console)
    console.secrets = NodeSecrets(tree: context.tree)
    let status: Int32
    do throws(InstallerError) {
      status = try command.run(in: context)
    } catch {
      console.report(error.replacing(rule: error.rule ?? NodeRule(of: error.code)))
      status = error.code.rawValue
    }
    if name.isRecordedAsLastRun { LastRun.record(name, status: status, in: context) }
    return status
  }

  /// Returns whether an open directory is `/`, however the user has spelt its path.
  private static func isSystemRoot(_ directory: Int32, calls: any InstallerCalls) -> Bool {
    let systemRoot = calls.openNamed("/", isFolder: true)
    guard systemRoot >= 0 else { return false }
    defer { _ = calls.close(systemRoot) }
    guard case .success(let given) = calls.status(directory),
      case .success(let system) = calls.status(systemRoot)
    else { return false }
    return given.inode != 0 && given.inode == system.inode && given.device == system.device
  }

  /// Returns the exit status for an invalid command line. Callers of a first-boot command know only its own statuses.
  private static func usageStatus(for arguments: [String]) -> Int32 {
    for argument in arguments {
      if let command = FirstBootCommand(rawValue: argument) { return command.misconfigurationStatus }
    }
    return ExitCode.usage.rawValue
  }
}
