public import Host

/// Commands that behave like local ones: their output can be read as it arrives, and Ctrl-C ends them.
extension NodeShell {
  /// What such a command is connected to.
  public struct Attendance: Sendable {
    /// Takes a piece of output. An error ends the command.
    public typealias Reader = @Sendable ([UInt8], HostStream) throws(HostError) -> Void

    /// What it reads.
    public var input: HostProgram.Source?
    /// `nil` keeps the output for the result.
    public var reader: Reader?
    /// Whether it should end, as after Ctrl-C.
    public var isOver: @Sendable () -> Bool = { false }
    /// See `ScriptCall`.
    var keepsAnyStatus: Bool = false

    /// Without input.
    public init() {}
  }

  /// Such a command has no time limit to speak of: its operator ends it.
  public static let attendedSeconds = 365 * 86_400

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
    let output = ScriptOutput(reader: attendance.reader)
    var call = call
    call.output = output
    call.leadsSession = true
    call.source = attendance.input
    call.keepsAnyStatus = attendance.keepsAnyStatus
    let isOver: @Sendable () -> Bool = { HostInterruption.isWanted || attendance.isOver() }
    // A node that is reached late does not begin what the others have ended.
    _ = try await connections.connection(to: host, .shared)
    guard !isOver() else { throw .interrupted }
    do throws(HostError) { try HostInterruption.hold() } catch { throw .local(error) }
    let watcher = Task { () -> Bool in
      while !isOver() || output.process == nil {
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
