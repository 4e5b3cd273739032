internal import Diagnostics

extension CommandFailure {
  /// Returns this error with a help line that offers the command with its operands in the given order.
  func suggestingOrder(_ operands: [String], for verb: OfferedCommand.Verb) -> CommandFailure {
    CommandFailure(
      status: status, message: message,
      help: "change the order of the operands: `\(OfferedCommand(verb, operands))`")
  }
}
