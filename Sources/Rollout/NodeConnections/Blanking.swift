internal import Encodings
public import Host

/// The node takes its secrets out of what becomes a message, as the operator may have no key of the store.
extension NodeShell {
  /// Which output of a script is a message.
  public enum Relay: Sendable {
    /// Its standard output is data.
    case errors
    case everything
    /// Its standard output has entries of the journal in JSON.
    case journal

    fileprivate var functions: String {
      switch self {
      case .errors: "blank_errors"
      case .everything: "blank_errors blank_output"
      case .journal: "blank_journal"
      }
    }
  }

  /// Defines `blank` for a script.
  static func blanking(on host: RemoteHost) -> String {
    "imagegen_secrets=\(shellWord(host.secretPaths.joined(separator: "\n")))\n" + Resource.blank
  }

  /// The same connections for a node whose installer may be too old to blank.
  ///
  /// - Parameter installer: Supplies the one that the node then borrows.
  public func able(toBlankOn host: RemoteHost, lending installer: () -> [UInt8])
    async throws(ConnectionFailure)
    -> NodeShell
  {
    let status: Int32 = try await step("imagegen-install blank </dev/null\n", on: host).status
    var shell: NodeShell = self
    if status != 0, status != 127 { shell.lentInstaller = installer() }
    return shell
  }

  /// As `run`, without the node's secrets in what is relayed.
  public func run(
    _ script: String, _ arguments: [String], relaying relay: Relay, on host: RemoteHost, seconds: Int
  )
    async throws(ConnectionFailure) -> HostProgram.Result
  {
    let borrowing: String =
      lentInstaller.isEmpty
      ? "" : "imagegen_umask=$(umask)\n\(Resource.borrowInstaller)umask \"$imagegen_umask\"\n"
    let call: String = "imagegen_relayed() (\n\(script)\n) 3<&-\n\(relay.functions) imagegen_relayed \"$@\"\n"
    return try await run(
      borrowing + Self.blanking(on: host) + call,
      (lentInstaller.isEmpty ? [] : ["\(lentInstaller.count)"]) + arguments,
      input: lentInstaller, on: host, seconds: seconds)
  }
}
