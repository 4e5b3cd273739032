/// Why a command did not run on a node.
public enum ConnectionFailure: Error, Hashable, Sendable {
  /// The node does not answer.
  case silent(String)
  /// The node has another host key than the pinned one; with their fingerprints.
  case otherHostKey(shown: String?, pinned: String?)
  /// No host key is pinned for the node.
  case noHostKey
  /// ssh could not log in.
  case noLogin(String)
  /// sudo(8) wants a password.
  case needsPassword
  /// ssh could not be run here.
  case noProgram(String)

  /// Reads what ssh said; `nil` if the command itself ended with this status.
  init?(status: Int32, errors: [UInt8]) {
    let text = String(decoding: errors, as: UTF8.self)
    let lines = text.split(whereSeparator: \.isNewline).map(String.init)
    if text.contains("sudo: a password is required") || text.contains("sudo: a terminal is required") {
      self = .needsPassword
      return
    }
    // ssh(1) ends with 255 for its own failures, and with the command's status otherwise.
    guard status == 255 else { return nil }
    if text.contains("REMOTE HOST IDENTIFICATION HAS CHANGED") || text.contains("differs from the key for") {
      self = .otherHostKey(shown: Self.fingerprint(in: text), pinned: nil)
    } else if text.contains("host key is known for") {
      self = .noHostKey
    } else if let line = lines.last(where: { $0.contains("Permission denied") }) {
      self = .noLogin(line)
    } else {
      self = .silent(lines.last ?? "ssh ended with status 255")
    }
  }

  static func fingerprint(in text: String) -> String? {
    text.split { $0.isWhitespace || $0 == "." }.first { $0.hasPrefix("SHA256:") }.map(String.init)
  }

  /// Whether nothing is known of the node, because it could not be asked.
  public var isSilence: Bool { if case .silent = self { true } else { false } }

  /// What is wrong, without the node's name.
  public var message: String {
    switch self {
    case .silent(let text): "does not answer: \(text)"
    case .otherHostKey(let shown, let pinned):
      "has the SSH host key \(shown ?? "of another machine"), not the pinned \(pinned ?? "one")"
    case .noHostKey: "has no pinned SSH host key"
    case .noLogin(let text): "refuses the login: \(text)"
    case .needsPassword: "asks for a sudo password"
    case .noProgram(let text): text
    }
  }
}
