internal import CommandLineKit
internal import Diagnostics
internal import UnitInspection

/// `imagegen simulate`.
enum SimulateCommand {
  static func run(_ session: Session) throws(CommandFailure) -> ExitStatus {
    let arguments = session.arguments
    if arguments.flag("netboot"), arguments.flag("with") {
      throw .usage("--with cannot be combined with --netboot, which starts no units", help: "remove --with")
    }
    if arguments.flag("netboot") { return try NetworkBoot.simulate(session) }
    let request = try SimulateRequest(arguments)
    guard let host = try session.unitHost() else { return .findings }
    var other: HostUnits?
    if let word = arguments.value("compare") {
      other = try session.unitHost(named: word)
      if other == nil { return .findings }
    }
    let answer = try request.answer(for: host, comparedWith: other)
    try Console.print(answer.written(as: request.format))
    if answer.isRefusedOnlyTogether {
      session.note(["systemd refuses this start only if one host has the units of several directories"])
    }
    return answer.isWrong ? .findings : .done
  }
}

extension SimulateRequest {
  fileprivate init(_ arguments: ParsedArguments) throws(CommandFailure) {
    self.init()
    if let word = arguments.value("format").flatMap(Format.init) { format = word }
    if arguments.flag("target") { target = arguments.value("target") }
    if let word = arguments.value("mode") { modeName = word }
    estimates = arguments.value("estimates")
    recorded = arguments.value("recorded")
    failing = arguments.value("fail")
    showsMatrix = arguments.flag("matrix")
    showsStopOrder = arguments.flag("stop")
    guard let text = arguments.value("systemd-version") else { return }
    guard let number = Int(text), (200...999).contains(number) else {
      throw .usage("--systemd-version needs a number such as 252, not \(text)")
    }
    systemdVersion = number
  }
}
