internal import Diagnostics

/// A command that changes machines. Its properties are its options, which its initializer validates.
protocol MachineCommand {
  /// Does the command's work, prints the result and returns the exit status.
  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus
}
