internal import CommandLineKit
internal import Diagnostics
internal import Labs

/// `imagegen lab cut` disconnects hosts from the network.
struct LabCutCommand: Command {
  static let spec: CommandSpec = .init(
    "cut", summary: "cut the network cable of hosts", operands: [LabCommand.hostsOperand],
    examples: [.init("imagegen lab cut web2", "leave web2 running, but alone")])

  static let scope: CommandScope = .lab
  static let commonOptions: CommonOptions = LabCommand.commonOptions

  private let hostNames: [String]

  init(_ arguments: ParsedArguments, in session: Session) {
    hostNames = arguments.operands
  }

  func run(in session: Session) throws -> ExitStatus {
    let lab = session.ownLab
    try lab.cut(lab.hosts(named: hostNames))
    try LabCommand.printState(in: session)
    return .done
  }
}
