public import Bundles
public import Diagnostics
internal import Encodings
internal import FleetModel

/// Builds the command lines that help texts suggest. They keep the operator's options, so they work when
/// pasted.
public struct CommandSuggestions: Sendable {
  /// An option that suggested rollouts repeat, without its hyphens, and one value, such as `("skip", "ND041")`.
  public typealias PersistentOption = (option: String, value: String)

  private let fleet: String
  private let verb: String
  private let arguments: [String]
  private var persistentOptions: [PersistentOption]
  /// Whether the release's sequence number comes from a commit instead of fleet.yaml.
  public var isReleaseFromGit: Bool = false

  /// Creates the suggestions for the command that is running.
  ///
  /// - Parameter persistentOptions: Options that every rollout of this fleet needs again, such as waived
  /// rules.
  public init(fleet: String, verb: String, arguments: [String], persistentOptions: [PersistentOption] = []) {
    self.fleet = fleet
    self.verb = verb
    self.arguments = arguments
    self.persistentOptions = persistentOptions
  }

  /// The command line that repeats the running command.
  public var retry: String { retry(arguments: arguments) }

  /// The command line that repeats the running command after the profiles were edited. `--resume` would
  /// send the previous release, and perhaps to fewer nodes, so it is dropped together with its `--yes`.
  public var retryAfterEdit: String {
    retry(
      arguments: arguments.contains("--resume")
        ? arguments.filter { $0 != "--resume" && $0 != "--yes" } : arguments)
  }

  /// Returns the running command line with `--restore` or `--start-empty`, as `choice` says, and without the other.
  public func retry(with choice: DataChoice) -> String {
    let dataOptions = DataChoice.allCases.map { "--" + $0.rawValue }
    var keptArguments: [String] = []
    for (previous, argument) in zip([""] + arguments, arguments) where !dataOptions.contains(argument) {
      // `--set-aside` and its value work only with `--restore`.
      let isSetAside = previous == "--set-aside" || argument == "--set-aside"
      if choice == .restore || !isSetAside { keptArguments.append(argument) }
    }
    return retry(arguments: keptArguments + ["--" + choice.rawValue])
  }

  /// Returns a copy whose suggested commands do not repeat one of the operator's options, such as `without`.
  ///
  /// - Parameter values: The values to omit, or `nil` for all.
  public func removingOption(_ option: String, values: [String]? = nil) -> CommandSuggestions {
    var suggestions = self
    suggestions.persistentOptions.removeAll { $0.option == option && values?.contains($0.value) != false }
    return suggestions
  }

  /// Returns suggestions that omit the `--without` of these nodes.
  public func includingNodes(_ nodes: [String]) -> CommandSuggestions {
    removingOption("without", values: nodes.flatMap { [$0, "\(fleet)/\($0)"] })
  }

  /// The advice on how to make a new release of edited profiles.
  public var newReleaseAdvice: String { isReleaseFromGit ? "commit that" : "increase release.sequence" }

  /// The advice on how to deploy an earlier release that the nodes no longer keep.
  public var redeploymentAdvice: String {
    isReleaseFromGit
      ? "check out the earlier commit, and run `\(command(.deploy, "--allow-downgrade"))`"
      : "restore the earlier profiles, increase release.sequence, and run `\(command(.deploy))`"
  }

  /// Returns the advice on how to deploy an old commit with the current secret store.
  public func currentStoreAdvice(path: String) -> String {
    "the old commit has brought back an old store: take today's with `git restore --source=origin/HEAD --staged --worktree -- "
      + "\(shellWord(path))`, or name your branch as the source; then run `\(retry)`"
  }

  /// Returns the command line that applies a verb to the whole fleet.
  public func command(_ verb: OfferedCommand.Verb, _ options: String...) -> String {
    commandLine(
      verb, arguments: [fleet] + options,
      options: [.deploy, .rollback].contains(verb) ? persistentOptions : [])
  }

  /// The advice for a release that has a program from before a one-way task.
  public var adviceOnBypassedTask: String {
    "deploy a program that works with today's data; or, if this one does, "
      + "run `\(retry) --skip \(NodeRule.oneWay.rawValue)`"
  }

  /// Returns the advice on how to start the old programs that these holds keep stopped.
  public func advice(forLifting holds: [OneWayHold], on node: FleetNode) -> String {
    let services = Set(holds.map { TaskStamps.service(ofTask: $0.task) }).sorted().joined(separator: ",")
    let command = restartCommand(for: services, on: node.name.description)
    return "if the old program works with today's data, run `\(command) --skip \(NodeRule.oneWay.rawValue)`"
  }

  /// Returns the command line that deploys to one node, and lets its services start without data.
  public func startEmptyCommand(for node: String) -> String {
    commandLine(.deploy, arguments: ["\(fleet)/\(node)", "--start-empty"], options: persistentOptions)
  }

  /// Returns the command line that removes a node from the fleet.
  public func removeCommand(for node: String) -> String {
    commandLine(.remove, arguments: ["\(fleet)/\(node)"])
  }

  /// Returns the command line that takes imagegen off a node.
  public func ejectCommand(for node: String) -> String {
    commandLine(.eject, arguments: ["\(fleet)/\(node)"])
  }

  /// Returns the command line that restarts a service on one node or on all.
  public func restartCommand(for service: String, on node: String? = nil) -> String {
    commandLine(
      .restart, arguments: [service, node.map { "\(fleet)/\($0)" } ?? fleet], options: persistentOptions)
  }

  /// Returns the command line that restores the previous value of a secret.
  public func restoreCommand(forSecret secret: String) -> String {
    commandLine(.secretsRestore, arguments: ["\(fleet)/\(secret)"], options: persistentOptions)
  }

  /// Returns the command line that copies a secret from the nodes into the store.
  public func recoverCommand(forSecret secret: String) -> String {
    commandLine(.secretsRecover, arguments: ["\(fleet)/\(secret)"], options: exclusionOptions)
  }

  /// Returns the command line that renames a secret.
  public func renameCommand(forSecret secret: String, to name: String) -> String {
    commandLine(.secretsRename, arguments: ["\(fleet)/\(secret)", name])
  }

  /// The command line that replaces the keys that previous operators know.
  public var rekeyCommand: String { commandLine(.secretsRekey, arguments: [fleet]) }

  /// The command line that makes the nodes trust a new store.
  public var adoptCommand: String {
    commandLine(.secretsAdopt, arguments: [fleet], options: exclusionOptions)
  }

  /// The `--without` options, which are the only persistent ones that `secrets adopt` and `secrets recover` accept.
  private var exclusionOptions: [PersistentOption] { persistentOptions.filter { $0.option == "without" } }

  /// Returns the command line that runs a shell command on a node.
  public func command(running command: String, on node: String) -> String {
    commandLine(.run, arguments: ["\(fleet)/\(node)", "-c", command])
  }

  /// Returns the command line that runs a task on a node.
  public func command(runningTask task: String, on node: String) -> String {
    commandLine(.run, arguments: ["\(fleet)/\(node)", task])
  }

  /// Returns the command line that shows a unit's journal. Unlike journalctl(1), it redacts secrets.
  public func logsCommand(for unit: String, on node: String) -> String {
    commandLine(.logs, arguments: [unit, "\(fleet)/\(node)"])
  }

  /// Returns the command line that replaces a disk, with a placeholder for the new disk.
  public func replaceDiskCommand(for node: String) -> String {
    commandLine(.diskReplace, arguments: ["\(fleet)/\(node)", "DISK"])
  }

  /// Returns the running command with these arguments and the options that every rollout repeats, such as `--skip`.
  private func retry(arguments: [String]) -> String {
    var arguments = arguments
    arguments.insert(
      contentsOf: commandArguments(for: persistentOptions),
      at: arguments.firstIndex(of: "--") ?? arguments.endIndex)
    return OfferedCommand(typed: verb, arguments.map(shellWord)).description
  }

  /// Returns a command line that is quoted for a shell.
  private func commandLine(_ verb: OfferedCommand.Verb, arguments: [String], options: [PersistentOption] = [])
    -> String
  {
    OfferedCommand(verb, (arguments + commandArguments(for: options)).map(shellWord)).description
  }

  /// Returns the options as command-line arguments of the form `--OPTION VALUE`.
  private func commandArguments(for persistentOptions: [PersistentOption]) -> [String] {
    persistentOptions.flatMap { ["--" + $0.option, $0.value] }
  }
}
