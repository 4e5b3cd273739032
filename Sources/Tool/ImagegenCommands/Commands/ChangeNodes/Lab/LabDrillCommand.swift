internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Labs
internal import Pipeline
internal import Profiles

/// `imagegen lab drill` tests whether the fleet in the lab survives faults.
struct LabDrillCommand: Command {
  static let spec: CommandSpec = .init(
    "drill", summary: "check that the fleet survives updates, crashes, power cuts and bad releases",
    discussion: """
      Runs each drill, prints a line for it, and leaves the hosts with the release of the profiles. Exits with 1 if a \
      drill fails. The drill `sandbox` runs only if you name it. In a copy of the lab, it finds the exceptions with which \
      each failing service starts, and prints them as YAML.
      """,
    operands: [
      OperandSpec(
        "DRILL", .any, choices: Drill.allCases.map(\.rawValue), help: "default: all of these but sandbox")
    ],
    examples: [
      .init("imagegen lab drill", "run the default drills"),
      .init("imagegen lab drill crash power", "run two of them"),
      .init("imagegen lab drill sandbox", "find out why a service does not start in its sandbox"),
    ])

  static let scope: CommandScope = .lab
  static let commonOptions: CommonOptions = LabCommand.commonOptions

  private let namedDrills: [Drill]

  init(_ arguments: ParsedArguments, in session: Session) {
    namedDrills = arguments.operands.compactMap(Drill.init)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    let lab = session.ownLab
    guard Session.lab != nil else {
      try LabGateway.fetchAndBuild(with: BuildOptions(), offersPackages: true, in: session)
      throw try LabGateway.enter(lab)
    }
    let selection = try FleetSelection(profiles: session.profiles, fleet: lab.requireUp())
    guard let (part, nodes) = try LabCommand.loadNodes(of: selection, in: session) else { return .findings }
    var results: [DrillResult] = []
    func show(_ result: DrillResult) throws(CommandFailure) {
      results.append(result)
      if session.format == .text { try Console.print(result.line + "\n") }
    }
    if namedDrills.contains(.sandbox) {
      let drill = SandboxDrill(in: lab, fleet: part.context.fleet, nodes: nodes, profiles: session.profiles)
      try show(try await drill.run(log: session.tell))
    }
    let faults = namedDrills.isEmpty ? Drill.defaults : namedDrills.filter { $0 != .sandbox }
    if !faults.isEmpty {
      var run = try DrillRun(lab, fleet: part.context.fleet, nodes: nodes, profiles: session.profiles)
      try await run.play(faults, tell: session.tell, show: show)
    }
    try session.show(
      Report(), sources: selection.registry, members: [.init("drills", .array(results.map(\.value)))])
    return results.contains { $0.verdict == .failed } ? .findings : .done
  }
}
