internal import Diagnostics
internal import Encodings
public import Host

/// Runs commands on nodes through ssh(1), with the host keys that are pinned for the fleet and no others.
///
/// Commands of one node share a connection. What has to prove that a node can still be reached asks for a fresh one: a
/// shared connection hides a stopped sshd and a changed host key.
public struct NodeShell: Sendable {
  /// Which connection a command takes.
  public enum Route: Sendable {
    /// One that may be open already.
    case shared
    /// A new one, which later commands share.
    case fresh
  }

  @Indirect private(set) var dialler: Dialler
  let connections: Connections
  let password: SudoPassword = .shared
  /// Set for a command that the operator has typed.
  @Indirect var attendance: Attendance?
  /// See `able(toBlankOn:lending:)`.
  var lentInstaller: [UInt8] = []

  /// Writes the configuration.
  ///
  /// - Parameters:
  ///   - knownHosts: The file with the pinned host keys.
  ///   - tell: Takes the reason of a long wait.
  public init(hosts: [RemoteHost], knownHosts: String, tell: @escaping @Sendable (String) -> Void = { _ in })
    throws(HostError)
  {
    let dialler: Dialler = Dialler(try ClientFiles(hosts: hosts, knownHosts: knownHosts), tell: tell)
    (self.dialler, connections) = (dialler, Connections(dialler))
  }

  /// Ends all connections and removes the configuration.
  public func close() async { await connections.close() }

  /// Gives up the shared connection of a node, which would only notice after a while that the node has gone.
  public func disconnect(_ host: RemoteHost) async { await connections.forget(host) }

  /// Also ends that connection, which would otherwise stay open for a minute.
  public func hangUp(_ host: RemoteHost) async { await connections.hangUp(host) }

  /// Proves that a node accepts a new login.
  public func reconnect(_ host: RemoteHost) async throws(ConnectionFailure) {
    _ = try await connections.connection(to: host, .fresh)
  }

  /// Waits now if a firewall's rate limit could otherwise keep `reconnect` from succeeding in time.
  public func prepareToReconnect(_ host: RemoteHost, within seconds: Int) async {
    // A refusal at the end of one period costs a second one.
    if seconds < 2 * RecentConnections.period + 10 { await dialler.waitForAllowance(of: host) }
  }

  /// Options with which another program's ssh reaches a node and checks its host key.
  public func options(for host: RemoteHost) async throws(ConnectionFailure) -> [String] {
    try await connections.connection(to: host, .shared).endpoint.options(.batch)
  }

  /// Where commands are looked for: a login without a terminal may leave out those of the administrator.
  static let path = """
    PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
    [ ! -e /etc/NIXOS ] || PATH=/var/lib/imagegen/bin:/run/wrappers/bin:/run/current-system/sw/bin:$PATH
    export PATH

    """

  /// Runs a shell script, by default as root. It travels through standard input with its arguments, so that neither the
  /// node's process list nor the account's login shell sees them; `input` follows it.
  ///
  /// - Parameters:
  ///   - arguments: `$1` and so on; never a secret.
  ///   - listener: Takes each line of its standard error as it arrives.
  public func run(
    _ script: String, _ arguments: [String] = [], input: [UInt8] = [], on host: RemoteHost,
    route: Route = .shared, seconds: Int = 60, asRoot: Bool = true,
    listener: (@Sendable ([UInt8]) -> Void)? = nil
  ) async throws(ConnectionFailure) -> HostProgram.Result {
    let call = ScriptCall(
      script: Self.setting(arguments) + "\n" + script, input: input, seconds: seconds, asRoot: asRoot,
      listener: listener)
    if let attendance { return try await attend(call, attendance, on: host) }
    return try await perform(call, on: host, route: route)
  }

  /// The same for a script of imagegen's own, which leaves no process behind: those of a node share one session.
  func step(
    _ script: String, _ arguments: [String] = [], input: [UInt8] = [], on host: RemoteHost,
    route: Route = .shared, seconds: Int = 60, asRoot: Bool = true,
    listener: (@Sendable ([UInt8]) -> Void)? = nil
  ) async throws(ConnectionFailure) -> HostProgram.Result {
    var call = ScriptCall(
      script: Self.setting(arguments) + "\n" + script, input: input, seconds: seconds, asRoot: asRoot,
      listener: listener)
    call.sharesSession = asRoot || !host.needsSudo
    return try await perform(call, on: host, route: route)
  }

  func perform(_ call: ScriptCall, on host: RemoteHost, route: Route = .shared)
    async throws(ConnectionFailure)
    -> HostProgram.Result
  {
    if call.asRoot, host.needsSudo { return try await performWithSudo(call, on: host, route: route) }
    return try await send(call, on: host, route: route) { [] }
  }

  func send(_ call: ScriptCall, on host: RemoteHost, route: Route = .shared, sudo: ScriptCall.Sudo)
    async throws(ConnectionFailure) -> HostProgram.Result
  {
    let connection = try await connections.connection(to: host, route)
    do throws(ConnectionFailure) {
      if call.sharesSession {
        return try await connections.serve(call, on: host, through: connection, sudo: sudo)
      }
      return try await call.run(on: host, options: connection.options, sudo: try await sudo())
    } catch {
      if error.isSilence { await disconnect(host) }
      throw call.output.isTooLarge ? .tooMuchOutput : error
    }
  }

  /// Ends a script of functions: its arguments are the call.
  static let callingArguments = "\"$@\"\n"

  /// The command that makes words the arguments of a script.
  static func setting(_ arguments: [String]) -> String {
    (["set", "--"] + arguments.map(shellWord)).joined(separator: " ")
  }
}
