internal import Encodings
internal import Host

extension NodeShell {
  /// Whether a command gets one. A terminal would change the bytes that go into a pipe or a file.
  static var hasTerminal: Bool { HostTerminal.isTerminal(0) && HostTerminal.isTerminal(.standardOutput) }

  /// Hands this program's streams to ssh, and returns its exit status: that of the command or the shell.
  ///
  /// - Parameter command: One word is a line for the account's shell; several are a program and its arguments.
  public func logIn(to host: RemoteHost, command: [String]) async throws(ConnectionFailure) -> Int32 {
    let connection = try await connections.connection(to: host, .shared)
    let hasTerminal = command.isEmpty ? HostTerminal.isTerminal(0) : Self.hasTerminal
    let line = command.count > 1 ? [command.map(shellWord).joined(separator: " ")] : command
    let options = (hasTerminal ? ["-oRequestTTY=force"] : []) + ["-oLogLevel=ERROR"] + connection.options
    do throws(HostError) {
      return try HostProgram.runInForeground(["ssh"] + options + ["--", host.destination] + line)
    } catch {
      throw .local(error)
    }
  }
}
