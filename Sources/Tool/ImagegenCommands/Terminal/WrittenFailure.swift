internal import CommandLineKit
internal import Diagnostics
internal import Encodings

/// A failure of a command as it is told: to people on stderr, to programs as the one document that
/// `--format json` promises whatever happens.
struct WrittenFailure {
  let command: String
  let failure: CommandFailure

  private var message: String { failure.message }
  private var help: String? { failure.help }

  init(command: String, _ failure: CommandFailure) {
    self.command = command
    self.failure = failure
  }

  /// A command line that does not fit the table, where its words ask for JSON all the same.
  init?(_ text: String, _ words: [String]) {
    let isJSON =
      words.contains("--format=json")
      || zip(words, words.dropFirst()).contains { $0 == "--format" && $1 == "json" }
    let verbs = Tool.spec.commands.map(\.name)
    guard isJSON, let verb = words.first(where: verbs.contains) else { return nil }
    let lines = text.split(separator: "\n").map { $0.drop { $0 == " " } }
    let first = lines.first ?? ""
    // The parser begins with the command as far as it was typed, which may be a noun and its verb.
    let command =
      first.hasPrefix("imagegen \(verb) ") ? String(first.dropFirst(9).prefix { $0 != ":" }) : verb
    let caller = "imagegen \(command): "
    let hints = lines.dropFirst().filter { $0.hasPrefix("help: ") }.map { $0.dropFirst(6) }
    self.init(
      command: command,
      .usage(
        String(first.hasPrefix(caller) ? first.dropFirst(caller.count) : first),
        help: hints.isEmpty ? nil : hints.joined(separator: "; ")))
  }

  /// Tells the failure, and returns its exit status. Where stdout takes no document, stderr gets the text.
  func tell(asJSON: Bool) -> Int32 {
    do throws(CommandFailure) {
      if asJSON { try Console.print(document) }
    } catch {
      Console.say(text)
    }
    if !asJSON, !message.isEmpty { Console.say(text) }
    return failure.status.rawValue
  }

  private var text: String { "imagegen: \(message)\n" + (help.map { "  help: \($0)\n" } ?? "") }

  private var document: [UInt8] {
    let diagnostic = JSONValue.object([
      "severity": .string("error"), "message": .string(message), "help": help.map { .string($0) },
    ])
    return JSONValue.object([
      "version": .integer(1), "command": .string(command), "diagnostics": .array([diagnostic]),
      "summary": .object(["error": .integer(1), "warning": .integer(0), "note": .integer(0)]),
    ]).pretty
  }
}
