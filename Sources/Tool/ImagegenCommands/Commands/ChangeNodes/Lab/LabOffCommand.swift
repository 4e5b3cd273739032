internal import CommandLineKit
internal import Diagnostics
internal import Labs

/// `imagegen lab off` cuts the power of hosts.
struct LabOffCommand: Command {
  static let spec: CommandSpec = .init(
    "off", summary: "cut the power of hosts", operands: [LabCommand.hostsOperand],
    examples: [.init("imagegen lab off web2", "see what the fleet does without web2")])

  static let scope: CommandScope = .lab
  static let commonOptions: CommonOptions = LabCommand.commonOptions

  private let hostNames: [String]

  init(_ arguments: ParsedArguments, in session: Session) {
    hostNames = arguments.operands
  }

  func run(in session: Session) throws -> ExitStatus {
    let lab = session.ownLab
    try lab.powerOff(lab.hosts(named: hostNames))
    try LabCommand.printState(in: session)
    return .done
  }
}
