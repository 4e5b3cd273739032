public import Diagnostics
internal import FleetAccess
public import FleetModel
internal import Host
internal import NodeConnections
internal import NodeUnits
internal import Profiles

/// An interactive command that a node runs in the environment of one of its services.
public struct ServiceConsole: Sendable {
  public let service: Name
  private let instance: String?
  private let command: [String]

  /// A shell's exit status after Ctrl-C.
  private static let interruptedStatus: Int32 = 130

  /// Creates a console for a service, or returns `nil` if the service's name is not valid.
  ///
  /// - Parameters:
  ///   - specifier: `SERVICE` or `SERVICE@INSTANCE`.
  ///   - command: A single element is a line for the shell; several are a program and its arguments.
  public init?(_ specifier: String, command: [String]) {
    let parts = specifier.split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false)
    guard let name = Name(String(parts[0])) else { return nil }
    service = name
    instance = parts.dropFirst().first.map(String.init)
    self.command = command.count == 1 ? ["/bin/sh", "-c"] + command : command
  }

  /// Verifies the node's identity, runs the command there as the service, and returns its exit status.
  public func run(on target: SelectedNode, log: (String) -> Void) async throws -> Checked<Int32> {
    let node = target.node
    let task = try makeTask(on: node, log: log)
    do throws(ConnectionFailure) {
      let identityFindings = node.identityFindings(for: try await target.shell.ask(node.host, .identity))
      guard !identityFindings.hasErrors else { return Checked(nil, identityFindings) }
      return Checked(
        try await task.runInteractively(command, on: node.host, shell: try await target.makeRedactingShell()))
    } catch {
      if case .local(let cause) = error { throw cause }
      return error == .interrupted
        ? Checked(Self.interruptedStatus)
        : Checked(nil, node.finding(for: error, suggestions: target.suggestions))
    }
  }

  /// Returns the task that runs commands as the service. Throws if the service's profile has errors.
  private func makeTask(on node: FleetNode, log: (String) -> Void) throws -> NodeTask {
    guard !node.doubts.services.contains(service),
      let nodeService = node.services.first(where: { $0.name == service }),
      let task = NodeTask(
        console: nodeService.profile, unit: try selectUnit(of: nodeService.profile, log: log), on: node.system
      )
    else {
      throw CommandFailure(
        status: .findings, message: "the profile of \(service) has errors",
        help: "run `\(imagegen: .check, node.identity)`, or use `\(imagegen: .ssh, node.identity)`")
    }
    return task
  }

  /// Returns the unit of the requested instance, or the service's first unit if none was requested.
  ///
  /// Logs the choice if it was ambiguous, and throws if the requested instance does not exist.
  private func selectUnit(of profile: Service, log: (String) -> Void) throws -> String? {
    let names = profile.instances.map(\.value)
    guard let instance else {
      if names.count > 1 { log("running as \(service)@\(names[0]), the first of \(names.count) instances") }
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
