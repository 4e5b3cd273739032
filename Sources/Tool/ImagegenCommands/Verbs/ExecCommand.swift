internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Labs
internal import Pipeline
internal import Profiles
internal import RemoteCommands

/// `imagegen exec`: a command as a service, on one running node.
enum ExecCommand {
  private static let form: String = "run `\(imagegen: .exec, "SERVICE", "[NODE]", "--", "COMMAND")`"

  /// - Returns: The exit status, which is any that the node's command gives.
  nonisolated(nonsending) static func run(_ session: Session) async throws -> Int32 {
    let (names, command): ([String], [String]) = try operands(session)
    guard let console = ServiceConsole(names[0], command: command) else {
      throw CommandFailure.usage(
        "`\(names[0])` is not a valid service name", help: "write SERVICE, or SERVICE@INSTANCE")
    }
    let place: String? = names.count > 1 ? names[1] : try Session.lab?.requireUp()
    let selection: FleetSelection = try select(console.service, among: place, session)
    var status: Int32?
    let report: Report = try await session.withChosenNodes(of: selection, words: names + ["--"] + command) {
      nodes in
      let ended: Checked<Int32> = try await console.run(on: nodes[0], log: session.tell)
      status = ended.value
      return ended.report
    }
    if let status { return status }
    try session.show(report, sources: selection.registry)
    return report.rolloutStatus.rawValue
  }

  private static func operands(_ session: Session) throws(CommandFailure) -> (
    names: [String], command: [String]
  ) {
    guard session.format == .text else {
      throw .usage(
        "exec passes the command's output on as it is, and has no JSON", help: "leave out --format")
    }
    let all: [String] = session.arguments.operands
    guard let count = session.arguments.operandsAfterDashes, count > 0 else {
      let name = all.first.flatMap(Name.init)
      let advice = name.flatMap { name in
        FleetSelection.lookUp([], in: session).flatMap { adviceForNode(named: name, in: $0) }
      }
      throw .usage("exec needs a command after `--`", help: form + (advice ?? ""))
    }
    let (names, command): ([String], [String]) = (all.dropLast(count), all.suffix(count))
    guard (1...2).contains(names.count) else {
      throw .usage("exec needs a service, and at most one node, before `--`", help: form)
    }
    guard command[0] != "" else { throw .usage("the command is empty", help: form) }
    return (names, command)
  }

  /// The first node with the service. It never chooses among fleets, of which one may be production.
  ///
  /// - Parameter place: A node or a fleet.
  private static func select(_ service: Name, among place: String?, _ session: Session) throws(CommandFailure)
    -> FleetSelection
  {
    var known: FleetSelection = try FleetSelection(
      profiles: session.profiles, operands: place.map { [$0] } ?? [], takesFleets: true, reading: .salvaging)
    guard !known.report.hasErrors else { return known }
    let having: [(fleet: Name, nodes: [Name])] = known.parts.compactMap { part in
      let nodes: [Name] = part.nodes.filter { part.context.entry($0)?.services.contains(service) == true }
      return nodes.isEmpty ? nil : (part.context.fleet.name.value, nodes)
    }
    guard let (fleet, nodes) = having.first else {
      throw CommandFailure(
        status: .findings,
        message: place.map { "\($0) has no service \(service)" } ?? "no node has a service \(service)",
        help: help(forUnknownService: service, in: known))
    }
    guard having.count == 1 else {
      throw .usage(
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
  private static func help(forUnknownService name: Name, in selection: FleetSelection) -> String {
    let services: [Name] = selection.parts.flatMap { part in
      part.nodes.flatMap { part.context.entry($0)?.services ?? [] }
    }
    let names = Set(services).sorted().map(\.description)
    let advice = names.isEmpty ? "run `imagegen check`" : "use one of: " + names.abridged()
    return advice + (adviceForNode(named: name, in: selection) ?? "")
  }

  /// Returns the end of a help line that says how to run a command on a node, or `nil` if no node has that name.
  private static func adviceForNode(named name: Name, in selection: FleetSelection) -> String? {
    guard selection.parts.contains(where: { $0.nodes.contains(name) }) else { return nil }
    let command =
      Session.lab == nil
      ? OfferedCommand(.ssh, [name.description, "--", "COMMAND"])
      : OfferedCommand(.labExec, ["--on", name.description, "--", "COMMAND"])
    return "; for a command on the node \(name), run `\(command)`"
  }
}
