public import Diagnostics
public import FleetModel
internal import Host
internal import NodeConnections

/// A running node that an operator has named, with the connections of its fleet.
public struct ChosenNode: Sendable {
  /// `NODE`, or `FLEET/NODE` among nodes of several fleets.
  public let label: String
  let node: DeploymentNode
  let shell: NodeShell
  let next: NextCommands
  /// Whether it was named itself, and not by its fleet.
  let isNamed: Bool

  /// - Parameter isAmongFleets: Whether nodes of other fleets are chosen, too.
  public init(_ name: Name, of deployment: FleetDeployment, isNamed: Bool, isAmongFleets: Bool)
    throws(CommandFailure)
  {
    node = try deployment.node(name.description)
    label = isAmongFleets ? node.identity : name.description
    (shell, next, self.isNamed) = (deployment.shell, deployment.next, isNamed)
  }

  /// For commands whose messages lose their secrets on the node.
  func blankingShell() async throws(ConnectionFailure) -> NodeShell {
    try await shell.able(toBlankOn: node.host) { (try? Supplies.installer(for: node)) ?? [] }
  }

  /// Gives the operator a shell, or runs a command, as ssh does. The result is its exit status.
  public func logIn(command: [String]) async throws(CommandFailure) -> Checked<Int32> {
    do throws(ConnectionFailure) {
      return Checked(try await shell.logIn(to: node.host, command: command))
    } catch {
      if case .local(let cause) = error { throw .environment(cause) }
      return Checked(nil, node.finding(error, next))
    }
  }
}

extension [ChosenNode] {
  /// Does something on all of them at once: none waits for another one's end, which a command need not have.
  func each<Value: Sendable>(_ body: @escaping @Sendable (Int, ChosenNode) async -> Value) async -> [Value] {
    HostMachine.allowManyFiles()
    return await [Int](indices).sideBySide { await body($0, self[$0]) }
  }
}
