internal import Diagnostics
internal import Host

/// The open connection of each node, which all its commands share.
actor Connections {
  struct Connection {
    let endpoint: Endpoint
    let socket: String

    /// Options with which ssh uses it.
    var options: [String] { ["-oControlPath=\(socket)"] + endpoint.options(.shared) }
  }

  private let dialler: Dialler
  private let nodes = Turnstile(width: 1)
  private var endpoints: [RemoteHost: Endpoint] = [:]
  private var current: [RemoteHost: Connection] = [:]
  private var servers = IdleServers()
  private var count = 0

  init(_ dialler: Dialler) { self.dialler = dialler }

  /// A fresh connection takes the place of the shared one, which stays if that fails.
  nonisolated func connection(to host: RemoteHost, _ route: NodeShell.Route) async throws(ConnectionFailure)
    -> Connection
  {
    if route == .shared, let open = await existing(host) { return open }
    return try await nodes.pass(host.node) { await self.connect(host, route) }.get()
  }

  /// The next command connects again. Those that are running go on.
  func forget(_ host: RemoteHost) {
    if let gone = current.removeValue(forKey: host) { servers.drop(at: gone.socket) }
  }

  /// Runs a script as root, by a server that stays for the next one.
  func serve(_ call: ScriptCall, on host: RemoteHost, through connection: Connection, sudo: ScriptCall.Sudo)
    async throws(ConnectionFailure) -> HostProgram.Result
  {
    let idle = servers.take(at: connection.socket)
    var reusable: ScriptServer?
    defer { servers.put(current[host]?.socket == connection.socket ? reusable : nil, at: connection.socket) }
    let server: ScriptServer
    if let idle {
      server = idle
    } else {
      let words: [String] = try await sudo()
      server = try ScriptServer { $0.login(to: host, options: connection.options, sudo: words) }
    }
    let result = try await server.run(call)
    reusable = server
    return result
  }

  func close() async {
    servers.dropAll()
    let directory = dialler.files.directory
    let sockets = ((try? HostFile.list(directory)) ?? []).filter { $0.kind == .other }.map(\.name)
    _ = await sockets.sideBySide(width: 16) { await Self.end("\(directory)/\($0)") }
    try? HostFile.removeTree(directory)
  }

  func hangUp(_ host: RemoteHost) async {
    guard let open = current[host] else { return }
    forget(host)
    await Self.end(open.socket)
  }

  private static func end(_ socket: String) async {
    _ = try? await LocalProgram.run(["ssh", "-F", "none", "-S", socket, "-O", "exit", "node"], seconds: 5)
  }

  private func existing(_ host: RemoteHost) -> Connection? {
    current[host].flatMap { Self.exists($0.socket) ? $0 : nil }
  }

  /// ssh creates the socket after the login, and removes it when the connection ends.
  private static func exists(_ socket: String) -> Bool { (try? HostFile.status(socket)) != nil }

  private func connect(_ host: RemoteHost, _ route: NodeShell.Route) async -> Result<
    Connection, ConnectionFailure
  > {
    if route == .shared, let open = existing(host) { return .success(open) }
    count += 1
    let socket = "\(dialler.files.directory)/\(count)"
    let options = ["-f", "-N", "-oControlMaster=yes", "-oControlPath=\(socket)", "-oControlPersist=60"]
    let attempt = await dialler.dial(host, options, known: endpoints[host]) { Self.exists(socket) }
    let result = attempt.map { Connection(endpoint: $0, socket: socket) }
    if case .success(let connection) = result {
      forget(host)
      current[host] = connection
      endpoints[host] = connection.endpoint
    }
    return result
  }
}
