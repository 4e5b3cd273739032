internal import CommandLineKit
internal import Diagnostics
internal import Labs

/// `imagegen lab mend` reconnects hosts to the network.
struct LabMendCommand: Command {
  static let spec: CommandSpec = .init(
    "mend", summary: "reconnect the network cable of hosts", operands: [LabCommand.hostsOperand],
    examples: [.init("imagegen lab mend web2", "connect web2 again")])

  static let scope: CommandScope = .lab
  static let commonOptions: CommonOptions = LabCommand.commonOptions

  private let hostNames: [String]

  init(_ arguments: ParsedArguments, in session: Session) {
    hostNames = arguments.operands
  }

  func run(in session: Session) throws -> ExitStatus {
    let lab = session.ownLab
    try lab.mend(lab.hosts(named: hostNames))
    try LabCommand.printState(in: session)
    return .done
  }
}
