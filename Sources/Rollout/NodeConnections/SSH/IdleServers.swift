/// The script servers that wait for their next script, one for each connection.
struct IdleServers {
  /// Each takes four file descriptors, of which a process may have only 1,024.
  private static let limit = 64

  /// The one that was used last comes last.
  private var idle: [(socket: String, server: ScriptServer)] = []
  private var busy = 0

  /// Begins a script; `nil` if it needs a new server.
  mutating func take(at socket: String) -> ScriptServer? {
    let found = idle.first { $0.socket == socket }?.server
    drop(at: socket)
    busy += 1
    idle = idle.suffix(max(0, Self.limit - busy))
    return found?.isRunning == true ? found : nil
  }

  /// Ends a script, with its server if that can take another one.
  mutating func put(_ server: ScriptServer?, at socket: String) {
    busy -= 1
    guard let server, idle.count + busy < Self.limit else { return }
    drop(at: socket)
    idle.append((socket, server))
  }

  mutating func drop(at socket: String) { idle.removeAll { $0.socket == socket } }

  mutating func dropAll() { idle = [] }
}
