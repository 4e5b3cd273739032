public import Host

/// Why a command did not run on a node, or not to its end.
public indirect enum ConnectionFailure: Error, Hashable, Sendable {
  /// How a node does not answer.
  public enum Silence: Sendable {
    /// Its name does not resolve.
    case unknownName
    /// Nothing listens, or a firewall rejects the connection.
    case refused
    /// The same of its jump host.
    case jumpHostRefused
    /// The connection ended before the login, as when sshd has too many.
    case dropped
    /// A jump host did not reach it, and does not say why.
    case notForwarded
    case other
  }

  /// The node does not answer.
  case silent(String, Silence = .other)
  /// The node has another host key than the pinned one; with the fingerprint that it shows.
  case otherHostKey(shown: String?, pinned: HostKey?)
  /// No host key is pinned for the node.
  case noHostKey
  /// The node has no host key of the types that ssh asked for.
  case noHostKeyType(String)
  /// ssh could not log in.
  case noLogin(String)
  /// A jump host is not trusted, or does not let the operator through.
  case jumpHost(String, reason: String)
  /// The login works, but its shell or sudo(8) does not start the command.
  case noCommand(String)
  /// sudo(8) wants a password, or does not know the account, and the operator has given none.
  case needsPassword
  /// sudo(8) has refused the operator's password.
  case wrongPassword
  /// sudo(8) wants a password, but another node has refused it.
  case untriedPassword(refusedBy: String)
  /// sudo(8) has `requiretty`.
  case needsTerminal
  /// ssh could not be run here.
  case noProgram(String)
  /// ssh does not accept the operator's configuration.
  case configuration(String)
  /// Reading or writing failed on the operator's machine.
  case local(HostError)
  /// The command wrote more than a result holds.
  case tooMuchOutput
  /// The node has answered, but cannot tell what it was asked.
  case unreadable(NodeFault)
  /// The operator has interrupted the command.
  case interrupted

  package var silence: Silence? { if case .silent(_, let cause) = self { cause } else { nil } }

  /// Whether nothing is known of the node, because it could not be asked.
  public var isSilence: Bool { silence != nil }

  public var fault: NodeFault? { if case .unreadable(let fault) = self { fault } else { nil } }

  /// How to give a password, as the start of a help line.
  public static let passwordHelp: String = "type it at a terminal, or set \(SudoPassword.variable)"
  /// What to do when it was refused.
  public static let refusalHelp: String =
    "run the command again with the right password, at a terminal or in \(SudoPassword.variable); "
    + "name nodes with different passwords in separate commands"

  /// What is wrong, without the node's name.
  public var message: String {
    switch self {
    case .silent(let text, .unknownName): "has a name that does not resolve: \(text)"
    case .silent(let text, _): "does not answer: \(text)"
    case .otherHostKey(let shown, let pinned):
      "has the SSH host key \(shown ?? "of another machine"), not the pinned \(pinned?.fingerprint ?? "one")"
    case .noHostKey: "has no pinned SSH host key"
    case .noHostKeyType(let text): "has no SSH host key of a supported type: \(text)"
    case .noLogin(let text): "refuses the login: \(text)"
    case .jumpHost(let name, let reason): "cannot be reached through \(name): \(reason)"
    case .noCommand(let text): "accepts the login, but does not run commands: \(text)"
    case .needsPassword: "asks for a sudo password"
    case .wrongPassword: "refuses the sudo password"
    case .untriedPassword(let node): "was not given the sudo password, because \(node) has refused it"
    case .needsTerminal: "allows sudo only at a terminal"
    case .noProgram(let text), .configuration(let text): "cannot be asked: \(text)"
    case .local(let error): "was cut off by an error on this machine: \(error.message)"
    case .tooMuchOutput: "wrote more than \(ScriptOutput.limit >> 20) MiB of output"
    case .unreadable(let fault): "cannot be read: \(fault.reason)"
    case .interrupted: "stopped the command, as imagegen was interrupted"
    }
  }
}
