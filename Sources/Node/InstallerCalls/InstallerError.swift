public import Bundles

/// An error of the installer: a failed system call, a violated rule, or a unit that does not start.
///
/// It is an immutable class because almost every function can throw it, and passing a reference keeps the program small.
public final class InstallerError: Error {
  public static let diskFullHelp: String =
    "make room on the node; `imagegen-install gc` there deletes all but the last two releases"

  /// The status that the installer exits with.
  public let code: ExitCode
  /// A short description in lower case, without a full stop.
  public let message: String
  /// The node rule that was violated.
  public let rule: NodeRule?
  /// The path, unit or port that the message is about.
  public let subject: String?
  /// Advice on how to fix the error.
  public let help: String?
  /// The unit that made an activation fail.
  public let unit: String?
  /// The error behind a failed activation, if it is to be reported with its rule and help.
  public let cause: InstallerError?
  /// The error number of an I/O error, or `nil` for any other error.
  public let errno: NodeErrno?
  /// The path of an I/O error, without a leading slash.
  public let path: String?

  public init(
    _ code: ExitCode, _ message: String, rule: NodeRule? = nil, subject: String? = nil, help: String? = nil,
    unit: String? = nil, cause: InstallerError? = nil
  ) {
    self.code = code
    self.message = message
    self.rule = rule
    self.subject = subject
    self.help = help
    self.unit = unit
    self.cause = cause
    errno = nil
    path = nil
  }

  /// Creates the error for a violated rule, with that rule's exit status.
  public convenience init(rule: NodeRule, _ message: String, subject: String? = nil, help: String? = nil) {
    self.init(rule.code, message, rule: rule, subject: subject, help: help)
  }

  /// Creates an I/O error, such as `cannot rename /etc/imagegen/current: no space left on device`.
  public init(failedTo operation: String, path: String, errno: NodeErrno) {
    switch errno {
    case .noSpace, .quota:
      code = .storage
      help = Self.diskFullHelp
    case .readOnly:
      code = .storage
      help = nil
    case .link:
      code = .hostile
      help = "replace the link with a directory"
    default:
      code = .io
      help = nil
    }
    message = "cannot \(operation) /\(path): \(errno.text)"
    rule = nil
    subject = nil
    unit = nil
    cause = nil
    self.errno = errno
    self.path = path
  }

  /// The message, preceded by the subject if there is one.
  public var messageWithSubject: String {
    guard let subject else { return message }
    return subject + ": " + message
  }

  /// Returns an error for reporting in which the given parts are replaced. It has no `errno` or `path`.
  public func replacing(
    code: ExitCode? = nil, message: String? = nil, rule: NodeRule? = nil, subject: String? = nil,
    help: String? = nil
  ) -> InstallerError {
    InstallerError(
      code ?? self.code, message ?? self.message, rule: rule ?? self.rule, subject: subject ?? self.subject,
      help: help ?? self.help, unit: unit, cause: cause)
  }
}

extension InstallerError: Equatable {
  /// Returns whether two errors are reported with the same text and status.
  public static func == (left: InstallerError, right: InstallerError) -> Bool {
    left.code == right.code && left.rule == right.rule && left.message == right.message
      && left.subject == right.subject && left.help == right.help
  }
}

/// Returns the result of file operations, or `nil` if one of them fails.
///
/// The body must throw only I/O errors, so that no violated rule goes unnoticed. Debug builds check that.
public func ignoringIOErrors<Value>(_ body: () throws(InstallerError) -> Value) -> Value? {
  do throws(InstallerError) {
    return try body()
  } catch {
    assert(error.errno != nil, "only I/O errors may be ignored")
    return nil
  }
}
