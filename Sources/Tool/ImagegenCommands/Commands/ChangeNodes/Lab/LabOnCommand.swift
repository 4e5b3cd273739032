internal import CommandLineKit
internal import Diagnostics
internal import Labs

/// `imagegen lab on` turns hosts on.
struct LabOnCommand: Command {
  static let spec: CommandSpec = .init(
    "on", summary: "turn hosts on", operands: [LabCommand.hostsOperand],
    examples: [.init("imagegen lab on web2", "start web2 again, and wait for its sshd")])

  static let scope: CommandScope = .lab
  static let commonOptions: CommonOptions = LabCommand.commonOptions

  private let hostNames: [String]

  init(_ arguments: ParsedArguments, in session: Session) {
    hostNames = arguments.operands
  }

  func run(in session: Session) throws -> ExitStatus {
    let lab = session.ownLab
    try lab.powerOn(lab.hosts(named: hostNames))
    try LabCommand.printState(in: session)
    return .done
  }
}
