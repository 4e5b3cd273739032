internal import CommandLineKit
internal import Deployment
internal import Diagnostics
internal import FleetAccess
internal import Pipeline
internal import Profiles

/// `imagegen remove` takes a node out of its clusters and uninstalls its release.
struct RemoveCommand: Command {
  private enum Options {
    static let discardSecret: OptionSpec = .init(
      "discard-secret", .many("NAME"),
      help: "delete this secret from the node although the secret store lacks its value")
  }

  static let spec: CommandSpec = .init(
    "remove", summary: "remove a node from its clusters, and uninstall its release",
    discussion: """
      Runs each cluster's remove-member task on another voter. Then it stops the node's services, and takes its releases, \
      secrets, logins and firewall off the host. The host's former files return; data, accounts and packages stay. \
      Refuses if a group would lose its majority, or if the node has a secret that the secret store lacks. Shows its plan; at a \
      terminal it then asks for confirmation, which --yes skips.
      """,
    operands: [OperandSpec("NODE", .one, help: "node name, or FLEET/NODE")],
    options: PlanOptions.specs + [
      .pin, Options.discardSecret,
    ],
    examples: [.init("imagegen remove etcd/node02", "show how node02 would leave, and ask")])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = .all

  private let nodeName: String
  private let nodes: NodeOperands
  private let discardedSecrets: [String]
  private let consent: ConsentOptions
  private let pins: [HostKeyPin]

  init(_ arguments: ParsedArguments, in session: Session) throws {
    nodeName = arguments.operands[0]
    nodes = try NodeOperands(arguments, in: session, takesFleets: false)
    discardedSecrets = arguments.values(of: Options.discardSecret)
    consent = try PlanOptions(arguments, in: session).consent
    pins = try HostKeyPin.parseAll(in: arguments)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    let selection = try nodes.loadFleets(in: session)
    try selection.requireOneFleet(for: pins.isEmpty ? session.commandName : "--pin")
    let runner = try FleetRunner(session: session, selection: selection, consent: consent, pins: pins)
    if let part = selection.parts.first {
      try await runner.withConnectedFleet(of: part, offering: repeatedCommand(for: part)) { fleet in
        let node = try fleet.node(named: nodeName)
        return try await runner.runRemoval(in: fleet) {
          try await MemberRemoval(of: node, from: fleet, discarding: discardedSecrets)
        }
      }
    }
    return try runner.printResult()
  }

  /// Returns the command line that makes the same plan again.
  private func repeatedCommand(for part: FleetSelection.Part) -> RepeatedCommand {
    let node = part.context.fleet.qualifiedName(nodeName)
    return RepeatedCommand(
      verb: .remove, arguments: [node] + discardedSecrets.flatMap { ["--discard-secret", $0] })
  }
}
