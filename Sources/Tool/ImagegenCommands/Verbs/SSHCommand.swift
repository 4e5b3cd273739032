internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import FleetAccess
internal import Pipeline
internal import Profiles
internal import RemoteCommands

/// `imagegen ssh`: a shell or a command on one running node.
enum SSHCommand {
  /// - Returns: The exit status, which is any that the node's command gives.
  nonisolated(nonsending) static func run(_ session: Session) async throws -> Int32 {
    let operands = session.arguments.operands
    let (node, command) = (Array(operands.prefix(1)), Array(operands.dropFirst()))
    guard session.format == .text else {
      throw CommandFailure.usage(
        "ssh passes the node's output on as it is, and has no JSON",
        help: "use `\(imagegen: .run, "NODE", "--command", "SCRIPT", "--format", "json")`")
    }
    // ssh would open a shell.
    guard command != [""] else {
      throw CommandFailure.usage("the command is empty", help: "leave it out to open a shell")
    }
    let selection = try FleetSelection(profiles: session.profiles, operands: node, reading: .salvaging)
    var status: Int32?
    let words = node + (command.isEmpty ? [] : ["--"] + command)
    let report = try await session.withChosenNodes(of: selection, words: words) { nodes in
      let ended = try await nodes.first?.logIn(command: command)
      status = ended?.value
      return ended?.report ?? Report()
    }
    if let status { return status }
    try session.show(report, sources: selection.registry)
    return report.rolloutStatus.rawValue
  }
}
