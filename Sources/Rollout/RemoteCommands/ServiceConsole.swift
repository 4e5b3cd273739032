internal import FleetAccess
public import Diagnostics
public import FleetModel
internal import Host
internal import NodeConnections
internal import NodeUnits
internal import Profiles

/// A command of the operator's that a node runs as one of its services.
public struct ServiceConsole: Sendable {
  public let service: Name
  private let instance: String?
  private let command: [String]

  /// A shell's status after Ctrl-C.
  private static let interrupted: Int32 = 130

  /// - Parameters:
  ///   - word: `SERVICE` or `SERVICE@INSTANCE`.
  ///   - command: One word is a line for the shell; several are a program and its arguments.
  public init?(_ word: String, command: [String]) {
    let parts: [Substring] = word.split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false)
    guard let name = Name(String(parts[0])) else { return nil }
    (service, instance) = (name, parts.dropFirst().first.map(String.init))
    self.command = command.count == 1 ? ["/bin/sh", "-c"] + command : command
  }

  /// The result is the command's exit status.
  public func run(on chosen: SelectedNode, log tell: (String) -> Void) async throws -> Checked<
    Int32
  > {
    let node: FleetNode = chosen.node
    let task: NodeTask = try task(of: node, tell: tell)
    do throws(ConnectionFailure) {
      let identity: Report = node.identityFindings(for: try await chosen.shell.ask(node.host, .identity))
      guard !identity.hasErrors else { return Checked(nil, identity) }
      return Checked(
        try await task.runInteractively(command, on: node.host, shell: try await chosen.makeRedactingShell()))
    } catch {
      if case .local(let cause) = error { throw cause }
      return error == .interrupted
        ? Checked(Self.interrupted) : Checked(nil, node.finding(for: error, suggestions: chosen.suggestions))
    }
  }

  private func task(of node: FleetNode, tell: (String) -> Void) throws -> NodeTask {
    guard !node.doubts.services.contains(service),
      let found = node.services.first(where: { $0.name == service }),
      let task = NodeTask(
        console: found.profile, unit: try unit(of: found.profile, tell: tell), on: node.system)
    else {
      throw CommandFailure(
        status: .findings, message: "the profile of \(service) has errors",
        help: "run `\(imagegen: .check, node.identity)`, or use `\(imagegen: .ssh, node.identity)`")
    }
    return task
  }

  private func unit(of profile: Service, tell: (String) -> Void) throws -> String? {
    let names: [String] = profile.instances.map(\.value)
    guard let instance else {
      if names.count > 1 { tell("running as \(service)@\(names[0]), the first of \(names.count) instances") }
      return profile.startedUnits.first
    }
    guard let index = names.firstIndex(of: instance) else {
      throw CommandFailure(
        status: .findings, message: "\(service) has no instance `\(instance)`",
        help: names.isEmpty ? "write \(service) alone" : "use one of: " + names.abridged())
    }
    return profile.startedUnits[index]
  }
}
