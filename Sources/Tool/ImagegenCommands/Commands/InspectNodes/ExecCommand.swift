internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Labs
internal import Pipeline
internal import Profiles
internal import RemoteCommands

/// `imagegen exec` runs a command as a service, on one running node.
struct ExecCommand: Command {
  static let spec: CommandSpec = .init(
    "exec", summary: "run a command as a service, on one running node",
    discussion: """
      The command gets the user, the variables, the secrets and the working directory of the service as it is deployed, \
      and runs outside of its sandbox. It has a terminal if you have one, and your standard input. The exit status is \
      that of the command; before its start it is one of imagegen's own.
      """,
    usage: "SERVICE [NODE] -- COMMAND...",
    operands: [
      OperandSpec("SERVICE", .one, help: "service name, or SERVICE@INSTANCE; default: its first instance"),
      OperandSpec(
        "NODE", .optional,
        help: "node name, FLEET/NODE or a fleet's name; default: the first node with the service"),
      OperandSpec(
        "COMMAND", .any, passesOn: .all,
        help: "a program and its arguments, or a quoted shell command"),
    ],
    examples: [
      .init("imagegen exec etcd etcd/node01 -- bash", "open a shell as the service"),
      .init("imagegen exec etcd etcd -- env", "show its variables on the first node of the fleet etcd"),
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = [.project, .quiet, .color]

  private static let form: String = "run `\(imagegen: .exec, "SERVICE", "[NODE]", "--", "COMMAND")`"

  private let console: ServiceConsole
  /// The node or fleet that the operands name, if any.
  private let nodeOrFleet: String?
  private let repeatedArguments: [String]

  init(_ arguments: ParsedArguments, in session: Session) throws {
    let (names, command) = try Self.splitOperands(arguments, in: session)
    guard let console = ServiceConsole(names[0], command: command) else {
      throw CommandFailure.usage(
        "`\(names[0])` is not a valid service name", help: "write SERVICE, or SERVICE@INSTANCE")
    }
    self.console = console
    nodeOrFleet = names.dropFirst().first
    repeatedArguments = names + ["--"] + command
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    let place = try nodeOrFleet ?? Session.lab?.requireUp()
    let selection = try Self.selectNode(running: console.service, among: place, in: session)
    var status: Int32?
    let report = try await session.withChosenNodes(of: selection, words: repeatedArguments) {
      nodes in
      let ended: Checked<Int32> = try await console.run(on: nodes[0], log: session.tell)
      status = ended.value
      return ended.report
    }
    if let status { throw ForwardedExit(status: status) }
    try session.show(report, sources: selection.registry)
    return report.rolloutStatus
  }

  /// Returns the names before `--` and the command after it, or throws if the command line has another form.
  private static func splitOperands(_ arguments: ParsedArguments, in session: Session) throws -> (
    names: [String], command: [String]
  ) {
    guard session.format == .text else {
      throw CommandFailure.usage(
        "exec passes the command's output on as it is, and has no JSON", help: "leave out --format")
    }
    let all = arguments.operands
    guard let count = arguments.operandsAfterDashes, count > 0 else {
      let name = all.first.flatMap(Name.init)
      let advice = name.flatMap { name in
        FleetSelection.lookUp([], in: session).flatMap { makeAdvice(forNodeNamed: name, in: $0) }
      }
      throw CommandFailure.usage("exec needs a command after `--`", help: form + (advice ?? ""))
    }
    let (names, command): ([String], [String]) = (all.dropLast(count), all.suffix(count))
    guard (1...2).contains(names.count) else {
      throw CommandFailure.usage("exec needs a service, and at most one node, before `--`", help: form)
    }
    guard command[0] != "" else { throw CommandFailure.usage("the command is empty", help: form) }
    return (names, command)
  }

  /// Selects the first node with a service. It never chooses among fleets, of which one may be production.
  ///
  /// - Parameter place: A node or a fleet.
  private static func selectNode(running service: Name, among place: String?, in session: Session) throws
    -> FleetSelection
  {
    var known = try FleetSelection(
      profiles: session.profiles, operands: place.map { [$0] } ?? [], takesFleets: true, reading: .salvaging)
    guard !known.report.hasErrors else { return known }
    let having: [(fleet: Name, nodes: [Name])] = known.parts.compactMap { part in
      let nodes = part.nodes.filter { part.context.entry($0)?.services.contains(service) == true }
      return nodes.isEmpty ? nil : (part.context.fleet.name.value, nodes)
    }
    guard let (fleet, nodes) = having.first else {
      throw CommandFailure(
        status: .findings,
        message: place.map { "\($0) has no service \(service)" } ?? "no node has a service \(service)",
        help: makeHelp(forUnknownService: service, in: known))
    }
    guard having.count == 1 else {
      throw CommandFailure.usage(
        "several fleets have a service \(service): "
          + having.map(\.fleet.description).joined(separator: ", "),
        help: "run `\(imagegen: .exec, service, "FLEET", "--", "COMMAND")`")
    }
    if nodes.count > 1 {
      session.tell("running on \(nodes[0]), the first of \(nodes.count) nodes with \(service)")
    }
    known.narrow(to: nodes[0], of: fleet)
    return known
  }

  /// Returns a help line that lists the services. If `name` is a node, it also says how to run a command there.
  private static func makeHelp(forUnknownService name: Name, in selection: FleetSelection) -> String {
    let services = selection.parts.flatMap { part in
      part.nodes.flatMap { part.context.entry($0)?.services ?? [] }
    }
    let names = Set(services).sorted().map(\.description)
    let advice = names.isEmpty ? "run `imagegen check`" : "use one of: " + names.abridged()
    return advice + (makeAdvice(forNodeNamed: name, in: selection) ?? "")
  }

  /// Returns the end of a help line that says how to run a command on a node, or `nil` if no node has that name.
  private static func makeAdvice(forNodeNamed name: Name, in selection: FleetSelection) -> String? {
    guard selection.parts.contains(where: { $0.nodes.contains(name) }) else { return nil }
    let command =
      Session.lab == nil
      ? OfferedCommand(.ssh, [name.description, "--", "COMMAND"])
      : OfferedCommand(.labExec, ["--on", name.description, "--", "COMMAND"])
    return "; for a command on the node \(name), run `\(command)`"
  }
}
