internal import CommandLineKit
internal import Diagnostics
internal import Labs

/// `imagegen lab down` deletes the lab or some of its hosts.
struct LabDownCommand: Command {
  static let spec: CommandSpec = .init(
    "down", summary: "stop the lab, and delete its hosts, results and secrets",
    operands: [OperandSpec("NODE", .any, help: "delete only this host; `lab up` makes a new one")],
    examples: [.init("imagegen lab down", "leave nothing but the cache")])

  static let scope: CommandScope = .lab
  static let commonOptions: CommonOptions = LabCommand.commonOptions

  private let hostNames: [String]

  init(_ arguments: ParsedArguments, in session: Session) throws {
    try LabCommand.requireOutsideOfLab(session)
    hostNames = arguments.operands
  }

  func run(in session: Session) throws -> ExitStatus {
    let lab = session.ownLab
    if hostNames.isEmpty {
      session.tell(try lab.end() ? "the lab is down" : "no lab is up")
    } else {
      try lab.remove(lab.hosts(named: hostNames))
    }
    try LabCommand.printState(in: session)
    return .done
  }
}
