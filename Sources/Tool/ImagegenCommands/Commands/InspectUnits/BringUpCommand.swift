internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Pipeline
internal import Profiles

/// `imagegen bringup` shows the order in which the nodes of a fleet can start.
struct BringUpCommand: Command {
  private enum Options {
    static let only: OptionSpec = .init(
      "only", .many("NODE"), help: "start only these nodes, and show what works and what does not")
    static let runbook: OptionSpec = .init(
      "runbook", help: "print the fleet's runbook, with the commands for each step")
  }

  static let spec: CommandSpec = .init(
    "bringup", summary: "show the order in which to start a fleet's nodes so that none blocks on another",
    discussion: """
      Simulates the start of all nodes together: which services wait for which, which groups reach a \
      majority, and how long it takes by the estimates in the profiles. Exits with 1 if a service would \
      never become ready. Starts nothing.
      """,
    operands: [
      OperandSpec("FLEET|NODE", .optional, help: "the fleet, or one of its nodes; default: the only fleet")
    ],
    options: [Options.only, Options.runbook],
    examples: [
      .init("imagegen bringup plasmacloud", "show the start order and what serves after each step"),
      .init("imagegen bringup unibus --only magnus", "show why a lone node never answers its health check"),
      .init("imagegen bringup unibus --runbook > RUNBOOK.md", "write every command, with this fleet's names"),
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = [.profiles, .jobs, .findings]

  /// The name of a fleet or a node, or nil for the only fleet.
  private let name: String?
  private let startedNodes: [String]
  private let printsRunbook: Bool

  init(_ arguments: ParsedArguments, in session: Session) {
    name = arguments.operands.first
    startedNodes = arguments.values(of: Options.only)
    printsRunbook = arguments.contains(Options.runbook)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    var selection = try NodeOperands.loadFleet(named: name, in: session, takesNode: true).having(.startOrder)
    selection.widen()
    var report = selection.report
    guard let part = selection.parts.first, !report.hasErrors else {
      try session.show(report, sources: selection.registry)
      return .findings
    }
    let fleet = part.context.fleet
    let only = try resolveStartedNodes(among: part.nodes, of: fleet)
    let gathering = FleetGathering(fleet)
    let resolved = await part.nodes.mapped(jobs: session.jobs) { name in
      // Only the runbook shows what is in the nodes' files.
      let isWhole = printsRunbook && gathering.isInRunbook(name)
      let checked = FleetLoading.node(name, in: isWhole ? part.context : part.context.withoutFileContents)
      let node = checked.value?.node
      return (
        node: node.map { StartOrder.Member($0, in: fleet) },
        whole: isWhole ? node : nil,
        report: checked.report
      )
    }
    for node in resolved { report.merge(node.report) }
    guard !report.hasErrors else {
      try session.show(report, sources: selection.registry)
      return .findings
    }
    if printsRunbook {
      var gathering = gathering
      for node in resolved.compactMap(\.whole) { gathering.add(node, isBuilt: false) }
      try Console.print(gathering.runbook(for: fleet))
      return .done
    }
    let plan = StartOrder(fleet, nodes: resolved.compactMap(\.node), only: only)
    report.merge(plan.report)
    if session.format == .text { try Console.print(plan.text) }
    try session.show(report, sources: selection.registry, members: [.init("steps", plan.json)])
    return report.hasErrors ? .findings : .done
  }

  /// Returns the nodes that `--only` names, or nil without that option. Throws if the fleet lacks one of them.
  private func resolveStartedNodes(among nodes: [Name], of fleet: Fleet) throws -> Set<Name>? {
    var chosen: Set<Name> = []
    for word in startedNodes {
      guard let name = nodes.first(where: { $0.description == word || "\(fleet.name.value)/\($0)" == word })
      else {
        throw CommandFailure(
          status: .findings, message: "\(fleet.name.value) has no node \(word)",
          help: Suggestion.nearest(to: word, in: nodes.prefix(2000).map(\.description)).map {
            "did you mean \($0)?"
          })
      }
      chosen.insert(name)
    }
    return chosen.isEmpty ? nil : chosen
  }
}
