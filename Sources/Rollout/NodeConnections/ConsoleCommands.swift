internal import Host

extension NodeShell {
  /// Runs a command as `runTask` runs a script, with this program's streams and without a time limit.
  ///
  /// - Returns: Its exit status.
  public func runConsole(
    _ name: String, command: [String], variables: [String], directory: String, user: String?,
    on host: RemoteHost
  ) async throws(ConnectionFailure) -> Int32 {
    let words: [String] = [name, "", directory, user ?? "", "0"] + variables + ["--"] + command
    let task: String = Self.setting(words) + "\n" + Resource.runTask
    // A service has no variable of a login.
    let call: String = Self.apart(through: #"env -i PATH="$PATH" ${TERM:+"TERM=$TERM"} "#)
    guard Self.hasTerminal else {
      var attendance: Attendance = Attendance()
      attendance.input = .standardInput
      attendance.reader = { piece, stream throws(HostError) in try HostStream.write(piece, to: stream) }
      attendance.keepsAnyStatus = true
      return try await attended(attendance).run(
        call, [task], relaying: .errors, on: host, seconds: Self.attendedSeconds
      )
      .status
    }
    // A terminal would echo and change a script, so that waits in a file. Ctrl-C is for the command, which may outlive it.
    let script: String = "rm -f \"$0\"\ntrap : INT QUIT\n" + Self.path + Self.setting([task]) + "\n" + call
    let stored: HostProgram.Result = try await step(
      #"file=$(mktemp /run/imagegen-console.XXXXXX) && cat >"$file" && echo "$file""#,
      input: Array(script.utf8), on: host)
    guard stored.status == 0, let file = stored.output.textLines.last else {
      throw .noCommand(Outcome(stored).message)
    }
    let result: Result<Int32, ConnectionFailure>
    do throws(ConnectionFailure) {
      result = .success(try await logIn(to: host, command: try await sudo(on: host) + ["sh", file]))
    } catch {
      result = .failure(error)
    }
    // The script removes itself, unless ssh or sudo has failed to start it.
    if (try? result.get()) != 0 { _ = try? await step(#"rm -f "$1""#, [file], on: host, seconds: 10) }
    return try result.get()
  }
}
