internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Labs
internal import Pipeline
internal import Profiles

/// `imagegen lab` groups the commands that manage a lab. Any other command may follow it, and then runs in the lab.
struct LabCommand: CommandGroup {
  static let spec: CommandSpec = .init(
    "lab", summary: "test a fleet on this machine",
    discussion: """
      A lab has a bare Debian for each node, with its own systemd, sshd and apt, at the addresses of the profiles. It has \
      its own keys and secrets, and its network is isolated. Put any other command after `lab` to run it against the \
      lab's hosts. They share this machine's kernel, so disks, modules and boot loaders cannot be tried.
      """,
    takesCommands: true,
    examples: [
      .init("imagegen lab up", "start a host for each node"),
      .init("imagegen lab deploy", "deploy to them"),
      .init("imagegen lab down", "stop the lab, and delete it"),
    ])

  static let scope: CommandScope = .lab
  static let commonOptions: CommonOptions = [.profiles, .out, .talk]
  static let subcommands: [any Command.Type] = [
    LabUpCommand.self, LabDrillCommand.self, LabExecCommand.self, LabForwardCommand.self, LabOffCommand.self,
    LabOnCommand.self, LabCutCommand.self, LabMendCommand.self, LabDownCommand.self, LabWireCommand.self,
  ]

  static let hostsOperand: OperandSpec = .init("NODE", .oneOrMore, help: "node name")

  /// Throws a usage error if the session's command runs inside the lab.
  static func requireOutsideOfLab(_ session: Session) throws {
    guard Session.lab != nil else { return }
    throw CommandFailure.usage(
      "`\(session.verb)` does not work from inside the lab", help: "leave `imagegen lab exec` first")
  }

  /// Returns the one fleet of a selection with all its nodes. If the profiles have errors, prints them and returns nil.
  static func loadNodes(of selection: FleetSelection, in session: Session) throws -> (
    part: FleetSelection.Part, nodes: [Node]
  )? {
    var (report, nodes): (Report, [Node]) = (selection.report.errors, [])
    for part in selection.parts where !report.hasErrors {
      for name in part.context.fleet.roster.map(\.name.value) {
        let resolved: Checked<ResolvedNode> = FleetLoading.node(name, in: part.context)
        report.merge(resolved.report.errors)
        nodes += [resolved.value?.node].compactMap(\.self)
      }
      if !report.hasErrors { return (part, nodes) }
    }
    try session.show(report, sources: selection.registry)
    return nil
  }

  /// Prints the state of the lab's hosts, unless the output format is text.
  static func printState(in session: Session) throws {
    guard session.format != .text else { return }
    try session.show(Report(), sources: SourceRegistry(), members: makeJSONMembers(for: session.ownLab))
  }

  /// Returns the members that describe the lab's state in the JSON document.
  static func makeJSONMembers(for lab: Lab) -> [JSONValue.Member] {
    let hosts: [JSONValue] = lab.hosts.map { host in
      .object([
        "name": .string("\(host)"), "address": .string(lab.address(of: host)),
        "system": .string(lab.system(of: host)),
        "process": lab.process(of: host).map { .integer($0) }, "cut": .bool(lab.isCut(host)),
      ])
    }
    return [.init("hosts", .array(hosts))]
      + [lab.process.map { .init("process", .integer($0)) }].compactMap(\.self)
  }
}
