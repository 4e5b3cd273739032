internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import FleetAccess
internal import Pipeline
internal import Profiles
internal import RemoteCommands

/// `imagegen ssh` opens a shell or runs a command on one running node.
struct SSHCommand: Command {
  static let spec: CommandSpec = .init(
    "ssh", summary: "open a shell on a running node, or run a command there",
    discussion: """
      Logs in as the node's `access.user`, with its port, its jump host and the pinned host key. Standard input and \
      output are passed on. The exit status is that of the command or the shell; before the login it is one of imagegen's \
      own, and 255 if the connection is lost.
      """,
    usage: "NODE [-- COMMAND...]",
    operands: [
      OperandSpec("NODE", .one, help: "node name, or FLEET/NODE"),
      OperandSpec(
        "COMMAND", .any, passesOn: .all,
        help: "a program and its arguments, or a quoted shell command"),
    ],
    examples: [
      .init("imagegen ssh etcd/node01", "open a shell"),
      .init(
        "imagegen ssh etcd/node01 -- systemctl is-active etcd", "run a program, and exit with its status"),
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = [.project, .quiet, .color]

  private let nodeName: String
  /// The program and its arguments. If it is empty, a shell opens.
  private let command: [String]

  init(_ arguments: ParsedArguments, in session: Session) throws {
    nodeName = arguments.operands[0]
    command = Array(arguments.operands.dropFirst())
    guard session.format == .text else {
      throw CommandFailure.usage(
        "ssh passes the node's output on as it is, and has no JSON",
        help: "use `\(imagegen: .run, "NODE", "--command", "SCRIPT", "--format", "json")`")
    }
    // ssh would open a shell.
    guard command != [""] else {
      throw CommandFailure.usage("the command is empty", help: "leave it out to open a shell")
    }
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    let selection = try FleetSelection(profiles: session.profiles, operands: [nodeName], reading: .salvaging)
    var status: Int32?
    let words = [nodeName] + (command.isEmpty ? [] : ["--"] + command)
    let report = try await session.withChosenNodes(of: selection, words: words) { nodes in
      let ended = try await nodes.first?.logIn(command: command)
      status = ended?.value
      return ended?.report ?? Report()
    }
    if let status { throw ForwardedExit(status: status) }
    try session.show(report, sources: selection.registry)
    return report.rolloutStatus
  }
}
