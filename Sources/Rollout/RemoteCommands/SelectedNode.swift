public import Diagnostics
public import FleetAccess
public import FleetModel
internal import Host
internal import NodeConnections

/// A running node that the operator has selected, with the connections of its fleet.
public struct SelectedNode: Sendable {
  /// The node's name in output: `NODE`, or `FLEET/NODE` among nodes of several fleets.
  public let label: String
  let node: FleetNode
  let shell: NodeShell
  let suggestions: CommandSuggestions
  /// Whether the operator named the node itself, rather than its fleet.
  let isSelectedByName: Bool

  /// Looks up a node of `fleet` by name. Throws if there is none.
  ///
  /// - Parameter includesFleetInLabel: Pass `true` if nodes of other fleets are selected too.
  public init(_ name: Name, of fleet: ConnectedFleet, isSelectedByName: Bool, includesFleetInLabel: Bool)
    throws
  {
    node = try fleet.node(named: name.description)
    label = includesFleetInLabel ? node.identity : name.description
    shell = fleet.shell
    suggestions = fleet.suggestions
    self.isSelectedByName = isSelectedByName
  }

  /// Returns a shell that can redact secrets from the output of commands before it leaves the node.
  func makeRedactingShell() async throws(ConnectionFailure) -> NodeShell {
    try await shell.able(toBlankOn: node.host) { (try? node.loadInstaller()) ?? [] }
  }

  /// Opens a login shell on the node or runs `command`, as ssh does, and returns the exit status.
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
  /// Runs `body` concurrently with each index and node, and returns the results in order.
  ///
  /// Concurrency is unlimited, because a command may never end and must not keep other nodes waiting.
  func mapAllAtOnce<Value: Sendable>(_ body: @escaping @Sendable (Int, SelectedNode) async -> Value) async
    -> [Value]
  {
    HostMachine.allowManyFiles()
    return await [Int](indices).sideBySide { await body($0, self[$0]) }
  }
}
