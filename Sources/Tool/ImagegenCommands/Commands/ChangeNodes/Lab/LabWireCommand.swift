internal import CommandLineKit
internal import Diagnostics
internal import Host

/// `imagegen lab wire` delays the packets of a lab. `lab up --latency` runs it there.
struct LabWireCommand: Command {
  static let spec: CommandSpec = .init(
    "wire", summary: "delay the packets of a lab",
    operands: [OperandSpec("MILLISECONDS", .one, help: "the delay")],
    isHidden: true, examples: [.init("imagegen lab wire 50", "delay each by 50 ms")])

  static let scope: CommandScope = .lab
  static let commonOptions: CommonOptions = LabCommand.commonOptions

  private let milliseconds: Int

  init(_ arguments: ParsedArguments, in session: Session) throws {
    guard let milliseconds = Int(arguments.operands[0]), Session.lab != nil else {
      throw CommandFailure.usage(
        "only a lab runs `lab wire`", help: "run `\(imagegen: .labUp, "--latency", "50ms")`")
    }
    self.milliseconds = milliseconds
  }

  func run(in session: Session) throws -> ExitStatus {
    try HostNetwork.delayPackets(of: "wire", milliseconds: milliseconds)
    try LabCommand.printState(in: session)
    return .done
  }
}
