/// How a command ended.
public enum ExitStatus: Int32, Sendable {
  case done = 0
  case findings = 1
  case usage = 2
  case environment = 3
}

/// Why a command could not do its work, when it is not a finding about its input.
public struct CommandFailure: Error, Hashable, Sendable {
  public let status: ExitStatus
  public let message: String
  public let help: String?

  public init(status: ExitStatus, message: String, help: String?) {
    self.status = status
    self.message = message
    self.help = help
  }

  /// For a stored file whose format this version does not know yet.
  public static func laterFormat(_ format: String, of path: String) -> CommandFailure {
    CommandFailure(
      status: .findings,
      message: "\(path) has format \(format), which \(ToolVersion.name) is too old to read",
      help: "install the version of imagegen that wrote it, or a later one")
  }

  public static func usage(_ message: String, help: String? = nil) -> CommandFailure {
    CommandFailure(status: .usage, message: message, help: help)
  }
}
