internal import Host

/// Commands that behave like local ones: they read this program's standard input, and Ctrl-C ends them.
extension NodeShell {
  /// Where the output of such a command goes.
  public enum Attendance: Sendable {
    /// To this program's streams, as it arrives.
    case shown
    /// Into the result.
    case collected
  }

  /// The same connections, for such commands.
  public func attended(_ attendance: Attendance) -> NodeShell {
    var shell = self
    shell.attendance = attendance
    return shell
  }

  func attend(_ call: ScriptCall, _ attendance: Attendance, on host: RemoteHost)
    async throws(ConnectionFailure)
    -> HostProgram.Result
  {
    let output = ScriptOutput(isShown: attendance == .shown)
    var call = call
    call.output = output
    call.leadsSession = true
    // Reading a terminal would stop a job in the background.
    call.source = HostTerminal.isTerminal(0) ? nil : .standardInput
    do throws(HostError) { try HostInterruption.hold() } catch { throw .local(error) }
    let watcher = Task { () -> Bool in
      while !HostInterruption.isWanted || output.process == nil {
        guard (try? await Task.sleep(for: .milliseconds(100))) != nil else { return false }
      }
      return await stop(output, on: host)
    }
    let result: Result<HostProgram.Result, ConnectionFailure>
    do throws(ConnectionFailure) { result = .success(try await perform(call, on: host)) } catch {
      result = .failure(error)
    }
    watcher.cancel()
    if await watcher.value { throw .interrupted }
    if case .failure(let failure) = result, !failure.isSilence { _ = await stop(output, on: host) }
    return try result.get()
  }

  /// Without a terminal, sshd lets a command go on when its client has gone.
  private func stop(_ output: ScriptOutput, on host: RemoteHost) async -> Bool {
    guard let process = output.process else { return false }
    let call = ScriptCall(script: Self.setting(["\(process)"]) + "\n" + Resource.stopSession)
    return (try? await perform(call, on: host)) != nil
  }
}
