public import FleetAccess
public import Diagnostics
public import FleetModel
internal import Host
internal import NodeConnections

/// A running node that an operator has named, with the connections of its fleet.
public struct SelectedNode: Sendable {
  /// `NODE`, or `FLEET/NODE` among nodes of several fleets.
  public let label: String
  let node: FleetNode
  let shell: NodeShell
  let suggestions: CommandSuggestions
  /// Whether it was named itself, and not by its fleet.
  let isSelectedByName: Bool

  /// - Parameter isAmongFleets: Whether nodes of other fleets are chosen, too.
  public init(
    _ name: Name, of fleet: ConnectedFleet, isSelectedByName isNamed: Bool,
    includesFleetInLabel isAmongFleets: Bool
  )
    throws
  {
    node = try fleet.node(named: name.description)
    label = isAmongFleets ? node.identity : name.description
    (shell, suggestions, self.isSelectedByName) = (fleet.shell, fleet.suggestions, isNamed)
  }

  /// For commands whose messages lose their secrets on the node.
  func makeRedactingShell() async throws(ConnectionFailure) -> NodeShell {
    try await shell.able(toBlankOn: node.host) { (try? node.loadInstaller()) ?? [] }
  }

  /// Gives the operator a shell, or runs a command, as ssh does. The result is its exit status.
  public func logIn(command: [String]) async throws -> Checked<Int32> {
    do throws(ConnectionFailure) {
      return Checked(try await shell.logIn(to: node.host, command: command))
    } catch {
      if case .local(let cause) = error { throw cause }
      return Checked(nil, node.finding(for: error, suggestions: suggestions))
    }
  }
}

extension [SelectedNode] {
  /// Does something on all of them at once: none waits for another one's end, which a command need not have.
  func mapAllAtOnce<Value: Sendable>(_ body: @escaping @Sendable (Int, SelectedNode) async -> Value) async
    -> [Value]
  {
    HostMachine.allowManyFiles()
    return await [Int](indices).sideBySide { await body($0, self[$0]) }
  }
}
