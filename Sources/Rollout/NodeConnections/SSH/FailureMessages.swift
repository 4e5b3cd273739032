/// ssh and sudo tell their reasons only in words. These are never mixed with a command's own output: see `ScriptOutput`.
extension ConnectionFailure {
  /// Reads what ssh said of a login that failed.
  init(login lines: [String], proxy: String? = nil, pins: [HostKey] = []) {
    // Before the node's greeting, all that is said of keys and logins is about the jump host.
    let isEarly = lines.last(with: "exchange_identification", "banner exchange", "UNKNOWN port 65535") != nil
    if let proxy, isEarly, let reason = Self.objection(ofJumpHost: lines) {
      self = .jumpHost(proxy, reason: reason)
    } else if lines.last(with: "REMOTE HOST IDENTIFICATION HAS CHANGED", "REVOKED HOST KEY") != nil {
      let shown = lines.last { $0.hasPrefix("SHA256:") }.map { String($0.prefix { $0 != "." }) }
      self = .otherHostKey(shown: shown, pinned: pins.first)
    } else if lines.last(with: "host key is known for") != nil {
      self = .noHostKey
    } else if let line = lines.last(with: "no matching host key type") {
      self = .noHostKeyType(line)
    } else if let line = lines.last(
      with: "Permission denied (", "Too many authentication", "Unable to negotiate")
    {
      self = .noLogin(line)
    } else {
      let (line, cause) = Self.silence(in: lines)
      // Only the first hop connects by itself.
      let isFirstHop = proxy != nil && cause == .refused && line.contains("connect to host")
      self = .silent(line + (proxy.map { " (through \($0))" } ?? ""), isFirstHop ? .jumpHostRefused : cause)
    }
  }

  /// What lend-password.sh says when sudo asks again.
  static let secondQuestion: String = "imagegen-password-refused"

  /// Reads what was said in place of a script's start.
  init(start lines: [String], status: Int32) {
    // With `passwd_tries=1`, sudo does not ask again.
    if lines.last(with: Self.secondQuestion, "incorrect password attempt") != nil {
      self = .wrongPassword
    } else if status == 255 {
      self.init(login: lines)
    } else if lines.last(with: "must have a tty") != nil {
      self = .needsTerminal
    } else if lines.last(with: "password is required", "terminal is required", "authentication is required")
      != nil
    {
      self = .needsPassword
    } else {
      self = .noCommand(lines.isEmpty ? "exit status \(status)" : lines.suffix(2).joined(separator: "; "))
    }
  }

  private static func objection(ofJumpHost lines: [String]) -> String? {
    if lines.last(with: "IDENTIFICATION HAS CHANGED") != nil { return "the jump host's key has changed" }
    if lines.last(with: "Host key verification failed") != nil { return "the jump host's key is not known" }
    if lines.last(with: "administratively prohibited") != nil { return "the jump host forbids forwarding" }
    return lines.last(with: "Permission denied (", "Could not resolve hostname", ": not found")
  }

  private static func silence(in lines: [String]) -> (String, Silence) {
    let signs: [(String?, Silence)] = [
      (
        lines.last(with: "Could not resolve", "not known", "in name resolution", "No address associated"),
        .unknownName
      ),
      (lines.last(with: "Connection refused"), .refused),
      (lines.last(with: "connect to host", "connect failed"), .other),
      (
        lines.last(with: "during banner exchange").map { _ in
          "the connection timed out before sshd's greeting"
        }, .other
      ),
      (lines.last(with: "open refused by peer"), .notForwarded),
    ]
    for case (let line?, let cause) in signs { return (line, cause) }
    guard
      lines.last(with: "exchange_identification", "Connection closed", "Connection reset", "Broken pipe")
        != nil
    else {
      return (lines.last ?? "the connection was lost", .other)
    }
    // Behind a proxy, ssh's last word is that "UNKNOWN port 65535" has closed the connection.
    let said = lines.last { !$0.contains("UNKNOWN") && !$0.contains("exchange_identification") }
    return (said ?? "the connection was closed before the login", .dropped)
  }
}

extension [String] {
  fileprivate func last(with phrases: String...) -> String? {
    last { line in phrases.contains { line.contains($0) } }
  }
}
