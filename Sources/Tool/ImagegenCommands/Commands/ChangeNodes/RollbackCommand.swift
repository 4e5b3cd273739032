internal import CommandLineKit
internal import Deployment
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Pipeline
internal import Profiles

/// `imagegen rollback` returns running nodes to a release that they have kept.
struct RollbackCommand: RolloutCommand {
  private enum Options {
    static let last: OptionSpec = .init(
      "last", help: "roll back what the last rollout changed, whoever ran it, also if it stopped halfway")
  }

  static let spec: CommandSpec = .init(
    "rollback", summary: "return running nodes to one of their last three releases",
    discussion: """
      Prints which nodes would return to which version, by default the one before the newest that runs. At a terminal it \
      then asks for confirmation, which --yes skips. It rolls back in the steps of a rollout. It builds nothing, and works from any checkout that the nodes trust. \
      Data and secrets are not rolled back. With one fleet, its name can be left out, except with --yes.
      """,
    usage: "[NODE...] [VERSION]",
    operands: [
      OperandSpec(
        "NODE", .any,
        help:
          "node name, or a fleet name for all its nodes; then a version such as 0.2.0, or with `flake` a commit"
      )
    ],
    options: [Options.last, .fleet, .allNodes] + PlanOptions.specs
      + RolloutOptions.specs(includingOffline: false) + [.replaceKey],
    examples: [
      .init("imagegen rollback etcd", "show what rolling back one release would do"),
      .init("imagegen rollback etcd 0.2.0 --yes", "return to version 0.2.0"),
      .init("imagegen rollback etcd --last --yes", "roll back a rollout that failed on one of the nodes"),
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = .all

  private static let minimumCommitLength: Int = 7
  private static let storeHashLength: Int = 8
  private static let storeHashAlphabet: String = "0123456789abcdfghijklmnpqrsvwxyz"

  private let nodes: NodeOperands
  private let destination: DeploymentOptions.RollbackDestination
  let planning: PlanOptions
  let rollout: RolloutOptions
  let payload: RolloutPayload = .nothing
  /// The operands of `rollback` as they were typed, for advice on their order.
  private let operands: [String]

  init(_ arguments: ParsedArguments, in session: Session) throws {
    if let version = try Self.parseVersionOperand(arguments, in: session) {
      guard !arguments.contains(Options.last) else {
        throw CommandFailure.usage("--last cannot be combined with a version", help: "remove one of them")
      }
      nodes = try NodeOperands(
        arguments, in: session, names: Array(arguments.operands.dropLast()), form: "FLEET \(version)")
      destination = .version(version)
    } else {
      nodes = try NodeOperands(arguments, in: session)
      destination = arguments.contains(Options.last) ? .beforeLastRollout : .previous
    }
    operands = arguments.operands
    planning = try PlanOptions(arguments, in: session)
    rollout = try RolloutOptions(arguments)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    try await RolloutRunner.run(self, in: session).printResult()
  }

  /// Loads the fleets that the operands name, and throws if the options do not suit them.
  func selectFleets(in session: Session) throws -> FleetSelection {
    var selection: FleetSelection
    do {
      // An error in the profiles must not block a rollback.
      selection = try nodes.loadFleets(in: session, reading: .salvaging)
    } catch {
      guard let corrected = correctedOperands(in: session) else { throw error }
      throw CommandFailure(error).suggestingOrder(corrected, for: .rollback)
    }
    if !rollout.replacedKeys.isEmpty { selection = try selection.having(.secrets) }
    try rollout.validate(for: selection)
    return selection
  }

  /// Returns the command line that makes the same plan for one fleet again.
  func repeatedCommand(for part: FleetSelection.Part) -> RepeatedCommand {
    var arguments = nodes.repeatedArguments(for: part)
    if case .version(let version) = destination { arguments.append(version) }
    arguments += rollout.repeatedArguments
    if destination == .beforeLastRollout { arguments.append("--last") }
    return RepeatedCommand(verb: .rollback, arguments: arguments, decisions: rollout.decisions)
  }

  /// Sets a rollback to the chosen release as the rollout's goal.
  func configure(_ settings: inout DeploymentOptions, for fleet: ConnectedFleet) {
    settings.goal = .rollback
    settings.rollbackDestination = destination
  }

  /// Returns the operands in the right order if the version was typed before the nodes, and nil otherwise.
  private func correctedOperands(in session: Session) -> [String]? {
    guard operands.count > 1, operands[0].contains(".") || Self.isHash(operands[0]) else { return nil }
    let names = Array(operands.dropFirst())
    guard let selection = FleetSelection.lookUp(names, in: session), !selection.parts.isEmpty else {
      return nil
    }
    return names + [operands[0]]
  }

  /// Returns the last operand if it is a version or a hash, and nil if it may name a node or a fleet.
  private static func parseVersionOperand(_ arguments: ParsedArguments, in session: Session) throws -> String?
  {
    guard let last = arguments.operands.last else { return nil }
    // Names of nodes and fleets have no dots.
    if last.contains(".") { return last }
    if isHash(last), FleetSelection.lookUp([last], in: session) == nil { return last }
    guard let name = last.split(separator: "/").last, Name(String(name)) == nil else { return nil }
    throw CommandFailure.usage(
      "`\(last)` is not a node, a version or a commit's hash",
      help: "run `\(imagegen: .history)` to see what the nodes can return to")
  }

  /// Returns whether an operand looks like a commit, or like the start of the hash in a Nix store path.
  private static func isHash(_ operand: String) -> Bool {
    let suffix = ["-dirty", Release.changesSuffix].first(where: operand.hasSuffix)
    let commit = operand.dropLast(suffix?.count ?? 0)
    if commit.count >= minimumCommitLength, commit.allSatisfy(\.isHexDigit) { return true }
    return operand.count == storeHashLength && operand.allSatisfy { storeHashAlphabet.contains($0) }
  }
}
