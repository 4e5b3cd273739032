internal import CommandLineKit
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import Labs
internal import Pipeline
internal import Profiles
internal import RemoteCommands

/// `imagegen lab exec` runs a program in the lab's network, on one of its hosts or as a service.
struct LabExecCommand: Command {
  private enum Options {
    static let on: OptionSpec = .init(
      "on", .one("NODE"), help: "run a program of this host as root, also without its network")
  }

  static let spec: CommandSpec = .init(
    "exec", summary: "run a program in the lab's network, on a host or as a service",
    discussion: """
      The nodes' names resolve, and ssh has the lab's key. With a service before `--`, this is `imagegen exec` for the \
      lab's hosts. Exits with the program's status.
      """,
    usage: "[--on NODE | SERVICE [NODE]] -- COMMAND...",
    operands: [OperandSpec("COMMAND", .oneOrMore, passesOn: .rest, help: "a program and its arguments")],
    options: [
      Options.on
    ],
    examples: [
      .init("imagegen lab exec -- curl web1:8000", "ask a service with this machine's curl"),
      .init("imagegen lab exec shop -- bash", "open a shell as the service shop"),
      .init("imagegen lab exec --on web1 -- journalctl -b", "read the journal of a host whose cable is cut"),
    ])

  static let scope: CommandScope = .lab
  static let commonOptions: CommonOptions = LabCommand.commonOptions

  private let operands: [String]
  /// The number of operands that follow `--`, or nil without that word.
  private let operandsAfterDashes: Int?
  /// The values of `--on`, of which the last one counts.
  private let hostNames: [String]

  init(_ arguments: ParsedArguments, in session: Session) {
    operands = arguments.operands
    operandsAfterDashes = arguments.operandsAfterDashes
    hostNames = arguments.values(of: Options.on)
  }

  func run(in session: Session) throws -> ExitStatus {
    let lab = session.ownLab
    guard try namesService(in: session) else { throw try execute(in: lab, session: session) }
    var words = GivenWords.all
    if let noun = words.firstIndex(of: "lab") { words.remove(at: noun) }
    throw try LabGateway.enter(lab, words: words)
  }

  /// Returns whether the operands before `--` name a service. A word that is no program of this machine counts as one.
  private func namesService(in session: Session) throws -> Bool {
    guard hostNames.isEmpty, let count = operandsAfterDashes,
      (1...2).contains(operands.count - count), operands.suffix(count).first?.hasPrefix("-") != true
    else { return false }
    guard HostProgram.find(operands[0]) != nil else { return true }
    guard let service = ServiceConsole(operands[0], command: [])?.service else { return false }
    let selection = try FleetSelection(
      profiles: session.profiles, fleet: session.ownLab.requireUp(), reading: .salvaging)
    return selection.parts.contains { $0.context.fleet.services[service] != nil }
  }

  /// Replaces this process with the program, in the lab's network or on a host. Returns the error if that fails.
  private func execute(in lab: Lab, session: Session) throws -> CommandFailure {
    guard let host = try lab.hosts(named: hostNames).last else {
      if let advice = suggestHostOption(for: operands, in: lab) { session.tell(advice) }
      return .environment(HostProgram.replace(by: lab.visit(operands)))
    }
    guard lab.process(of: host) != nil else {
      throw CommandFailure(
        status: .environment, message: "\(host) is off", help: "run `\(imagegen: .labOn, host)`")
    }
    return .environment(HostProgram.replace(by: lab.console(of: host, operands)))
  }

  /// Returns advice if a command begins with the name of a host, and this machine has no such program.
  private func suggestHostOption(for command: [String], in lab: Lab) -> String? {
    guard let name = command.first, lab.hosts.contains(where: { $0.description == name }),
      HostProgram.find(name) == nil
    else { return nil }
    let hostCommand = command.count > 1 ? command.dropFirst().map(shellWord) : ["COMMAND"]
    return
      "\(name) is a host, not a program; run `\(OfferedCommand(.labExec, ["--on", name, "--"] + hostCommand))`"
  }
}
