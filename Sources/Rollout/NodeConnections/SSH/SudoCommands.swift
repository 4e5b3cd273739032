internal import Encodings
internal import Host

/// Becoming root on a node. The password never shares a stream with a command: see lend-password.sh.
extension NodeShell {
  /// The words before one command of another program's ssh that has to run as root. It must start within a minute.
  public func sudo(on host: RemoteHost) async throws(ConnectionFailure) -> [String] {
    guard host.needsSudo else { return [] }
    if password.need(of: host) == nil { _ = try await perform(Self.probe, on: host) }
    return try await knownSudo(on: host)
  }

  /// Runs a script with sudo, and once more with the password if sudo wants one.
  func performWithSudo(_ call: ScriptCall, on host: RemoteHost, route: Route)
    async throws(ConnectionFailure) -> HostProgram.Result
  {
    // What was read from a source cannot be sent a second time.
    if call.source != nil, password.need(of: host) == nil { _ = try await perform(Self.probe, on: host) }
    do throws(ConnectionFailure) {
      return try await sendWithSudo(call, on: host, route: route)
    } catch {
      guard error == .needsPassword, call.source == nil else { throw error }
    }
    try await password.establish(on: host) { word throws(ConnectionFailure) in
      _ = try await send(Self.probe, on: host) { () throws(ConnectionFailure) in
        try await lend(word, on: host)
      }
    }
    call.output.forgetPreamble()
    return try await sendWithSudo(call, on: host, route: .shared)
  }

  /// Its session stays for the next script.
  private static var probe: ScriptCall { ScriptCall(script: "true", sharesSession: true) }

  private func sendWithSudo(_ call: ScriptCall, on host: RemoteHost, route: Route)
    async throws(ConnectionFailure) -> HostProgram.Result
  {
    do throws(ConnectionFailure) {
      let result: HostProgram.Result = try await send(call, on: host, route: route) {
        () throws(ConnectionFailure) in try await knownSudo(on: host)
      }
      password.noteSuccess(on: host)
      return result
    } catch {
      if error == .wrongPassword { password.noteRefusal(by: host) }
      throw error
    }
  }

  private func knownSudo(on host: RemoteHost) async throws(ConnectionFailure) -> [String] {
    switch password.need(of: host) {
    case .nothing, nil: return ["sudo", "-n", "--"]
    case .password(let word): return try await lend(word, on: host)
    case .refused(let failure): throw failure
    }
  }

  private func lend(_ word: [UInt8], on host: RemoteHost) async throws(ConnectionFailure) -> [String] {
    let encoded: String = String(decoding: Base64.standard(word + [10]), as: UTF8.self)
    let script: String =
      "encoded=\(encoded) refusal=\(ConnectionFailure.secondQuestion)\n" + Resource.lendPassword
    let result: HostProgram.Result = try await perform(ScriptCall(script: script, asRoot: false), on: host)
    // Nix hands the path to the login shell without quotes.
    guard result.status == 0, let program = result.output.textLines.last, shellWord(program) == program else {
      throw .noCommand(result.errors.textLines.last ?? "its XDG_RUNTIME_DIR has special characters")
    }
    // With -k, sudo does not remember the password for the account's other programs.
    return ["env", "SUDO_ASKPASS=" + program, "sudo", "-A", "-k", "--"]
  }
}
