/// An error that can end a command. Code that does not handle it lets it pass through a plain `throws`.
public protocol CommandError: Error {
  /// The exit status, message and help that the operator gets.
  var failure: CommandFailure { get }
}

extension CommandFailure: CommandError {
  public var failure: CommandFailure { self }

  /// Describes any error. One that is no `CommandError` counts as an error of the environment.
  public init(_ error: any Error) {
    self =
      (error as? any CommandError)?.failure
      ?? CommandFailure(status: .environment, message: String(describing: error), help: nil)
  }
}
