public import Diagnostics

extension CommandFailure {
  /// A command that ends because the machine refused something.
  public static func environment(_ error: HostError) -> CommandFailure {
    CommandFailure(
      status: .environment, message: error.message, help: error.isOutdated ? "run the command again" : nil)
  }
}

extension HostError: CommandError {
  public var failure: CommandFailure { .environment(self) }
}
