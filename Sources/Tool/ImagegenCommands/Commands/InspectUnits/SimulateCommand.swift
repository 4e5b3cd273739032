internal import CommandLineKit
internal import Diagnostics
internal import UnitInspection

/// `imagegen simulate` predicts how systemd boots a node, or how a machine boots from the network.
struct SimulateCommand: Command {
  private enum Options {
    static let target: OptionSpec = .init(
      "target", .one("UNIT"), defaultValue: "multi-user.target", help: "unit to start")
    static let mode: OptionSpec = .init(
      "mode", .choice(["auto", "isolate", "replace"]), defaultValue: "auto",
      help: "job mode; auto isolates targets that allow it, as a boot does")
    static let systemdVersion: OptionSpec = .init(
      "systemd-version", .one("N"), help: "systemd version to simulate; default: the node's, or 252")
    static let estimates: OptionSpec = .init(
      "estimates", .one("FILE"),
      help: "file with start times: lines of UNIT TIME, or the output of systemctl show"
    )
    static let fail: OptionSpec = .init(
      "fail", .one("UNIT"), help: "show which units stop, restart or never start if UNIT fails")
    static let matrix: OptionSpec = .init(
      "matrix", help: "show the effect of each unit's failure on all others")
    static let stop: OptionSpec = .init("stop", help: "show the order in which units stop at shutdown")
    static let compare: OptionSpec = .init(
      "compare", .one("OTHER"), help: "compare with the boot of another node, directory or unit")
    static let recorded: OptionSpec = .init(
      "recorded", .one("FILE"), help: "compare with a recorded boot: the output of systemctl show '*'")
  }

  static let spec: CommandSpec = .init(
    "simulate", summary: "simulate how systemd would boot a node or a directory of units",
    discussion: """
      Shows which units start, when each is ready and which ones determine how long the boot takes. Start \
      times come from the profiles or from --estimates; services without one count as 1 s. --fail, --matrix, \
      --stop, --compare and --recorded answer other questions about the same boot. Exits with 1 if systemd \
      would refuse to start anything, or if a recorded boot contradicts the simulation.
      """,
    operands: [OperandSpec("NODE|PATH", .optional, help: "a node, a unit or a directory of units")],
    options: [
      .root.withHelp("boot the units of this root file system"), .withPackage,
      Options.target, Options.mode, .closed, .user, Options.systemdVersion, Options.estimates, Options.fail,
      Options.matrix, Options.stop, Options.compare, Options.recorded,
    ] + NetworkBootMode.specs,
    examples: [
      .init("imagegen simulate node01", "show when each unit of node01 is ready and what delays it"),
      .init("imagegen simulate --fail flaredb node01", "show what node01 loses if FlareDB fails"),
      .init("imagegen simulate --matrix node01", "show the same for every unit"),
      .init("imagegen simulate --compare node02 node01", "compare the boots of two nodes"),
      .init("imagegen simulate --format svg node01 > boot.svg", "draw node01's boot"),
      .init(
        "imagegen simulate --netboot --from /srv/pxe --nodes 50 node01",
        "estimate 50 such nodes booting from the network at once"),
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = [.profiles, .jobs, .findings]
  static let formats: [String] = ["svg"]

  private enum Mode {
    case units(SimulateRequest, of: UnitHostOptions, comparedWith: String?)
    case networkBoot(NetworkBootMode)
  }

  private let mode: Mode

  init(_ arguments: ParsedArguments, in session: Session) throws {
    guard let networkBoot = try NetworkBootMode(arguments) else {
      mode = try .units(
        Self.parseRequest(arguments), of: UnitHostOptions(arguments),
        comparedWith: arguments.value(of: Options.compare))
      return
    }
    mode = .networkBoot(networkBoot)
  }

  func run(in session: Session) throws -> ExitStatus {
    switch mode {
    case .units(let request, let units, let other):
      try answer(request, for: units, comparedWith: other, in: session)
    case .networkBoot(let networkBoot): try networkBoot.run(in: session)
    }
  }

  /// Simulates the boot of the units, prints the answer to the request, and returns the exit status.
  private func answer(
    _ request: SimulateRequest, for units: UnitHostOptions, comparedWith otherName: String?,
    in session: Session
  ) throws -> ExitStatus {
    guard let host = try units.loadUnits(in: session) else { return .findings }
    var other: HostUnits?
    if let otherName {
      other = try units.loadUnits(of: otherName, in: session)
      if other == nil { return .findings }
    }
    let answer = try request.answer(for: host, comparedWith: other)
    try Console.print(answer.written(as: request.format))
    if answer.isRefusedOnlyTogether {
      session.note(["systemd refuses this start only if one host has the units of several directories"])
    }
    return answer.isWrong ? .findings : .done
  }

  /// Returns the question that the options ask about the boot, or throws if the version of systemd is invalid.
  private static func parseRequest(_ arguments: ParsedArguments) throws -> SimulateRequest {
    var request = SimulateRequest()
    if let format = arguments.value(of: .format).flatMap(SimulateRequest.Format.init) {
      request.format = format
    }
    if arguments.contains(Options.target) { request.target = arguments.value(of: Options.target) }
    if let name = arguments.value(of: Options.mode) { request.modeName = name }
    request.estimates = arguments.value(of: Options.estimates)
    request.recorded = arguments.value(of: Options.recorded)
    request.failing = arguments.value(of: Options.fail)
    request.showsMatrix = arguments.contains(Options.matrix)
    request.showsStopOrder = arguments.contains(Options.stop)
    guard let text = arguments.value(of: Options.systemdVersion) else { return request }
    guard let number = Int(text), (200...999).contains(number) else {
      throw CommandFailure.usage("--systemd-version needs a number such as 252, not \(text)")
    }
    request.systemdVersion = number
    return request
  }
}
