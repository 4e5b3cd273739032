internal import DiagnosticRendering
internal import Diagnostics
internal import Host

/// Data goes to stdout, talk to stderr.
enum Console {
  /// Writes data. There is no other way to stdout: a result that cannot be written fails its command.
  static func print(_ text: String) throws(CommandFailure) { try print(Array(text.utf8)) }

  static func print(_ bytes: [UInt8]) throws(CommandFailure) {
    do throws(HostError) {
      try HostStream.write(bytes, to: .standardOutput)
    } catch {
      let help = error.isLackOfSpace ? "free some space, then run the command again" : nil
      // A reader such as head(1) that has seen enough knows why.
      throw CommandFailure(
        status: .environment, message: error.isClosedPipe ? "" : error.message, help: help)
    }
  }

  /// Writes rows. A terminal gets them in 80 columns, a pipe in one line each.
  static func print(rows: String) throws(CommandFailure) {
    try print(HostTerminal.isTerminal(.standardOutput) ? FittedText.of(rows) : rows)
  }

  /// Asks whoever sits at the terminal; without one, the answer is no.
  static func agrees(_ question: String) -> Bool {
    guard HostQuestion.isPossible else { return false }
    say(question + " [y/N] ")
    return ["y", "yes"].contains(HostQuestion.answer()?.lowercased())
  }

  static func warn(_ text: String) { say("warning: \(text)\n") }

  /// Writes talk; where stderr is closed nobody wants to hear it.
  static func say(_ text: String) { try? HostStream.write(Array(text.utf8), to: .standardError) }
}
