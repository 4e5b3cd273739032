/// The outline of a text for sh: its commands and what joins them. That says which process gets a signal, and a shell cannot
/// be asked for it without running the text.
public struct ShellScript: Sendable {
  private struct Command {
    enum End { case sequence, pipe, background, parenthesis }

    /// Without quotes.
    var words: [String]
    var end: End
    var hasSemicolon: Bool = false

    /// What takes the shell's place; `nil` unless it is `exec` with more than redirections.
    var successor: [String]? {
      let rest: ArraySlice<String> = words.drop(while: ShellScript.isAssignment)
      guard end == .sequence, rest.first == "exec", let next = rest.dropFirst().first,
        !next.contains(where: "<>".contains)
      else { return nil }
      return Array(rest.dropFirst())
    }
  }

  public static let shells: Set<String> = ["ash", "bash", "dash", "ksh", "sh", "zsh"]
  private static let launchers: Set<String> = [
    "busybox", "chrt", "env", "flock", "ionice", "nice", "nohup", "setpriv", "setsid", "stdbuf", "taskset",
  ]
  /// Words that begin a command, and that only a shell can run.
  private static let ownWords: Set<String> = [
    "!", ".", "{", "case", "cd", "command", "eval", "exec", "export", "for", "if", "set", "source", "time",
    "trap", "ulimit", "umask", "unset", "until", "while",
  ]

  private var commands: [Command] = []

  public init(_ text: some Sequence<UInt8>) {
    var rest: ArraySlice<UInt8> = Array(text)[...]
    var words: [String] = []
    while let byte = rest.first {
      switch Unicode.Scalar(byte) {
      case " ", "\t": rest.removeFirst()
      case "\\" where rest.starts(with: "\\\n".utf8): rest.removeFirst(2)
      case "#": rest = rest.drop { $0 != UInt8(ascii: "\n") }
      default:
        guard let (mark, end) = Self.operators.first(where: { rest.starts(with: $0.mark.utf8) }) else {
          words.append(Self.word(&rest))
          continue
        }
        rest.removeFirst(mark.utf8.count)
        if !words.isEmpty || end != .sequence {
          commands.append(Command(words: words, end: end, hasSemicolon: mark == ";"))
        }
        words = []
      }
    }
    if !words.isEmpty { commands.append(Command(words: words, end: .sequence)) }
  }

  /// Of each command, the program and its arguments.
  public var calls: [[String]] {
    let leading: Set<String> = ["do", "else", "env", "exec", "if", "then"]
    return commands.map { Array($0.words.drop { Self.isAssignment($0) || leading.contains($0) }) }
      .filter { !$0.isEmpty }
  }

  /// Whether it is one program with its arguments, so that it means the same after `exec`.
  public var isOneProgram: Bool {
    commands.count == 1 && commands[0].end == .sequence && Self.isProgram(commands[0].words[0])
  }

  /// The first command before a `;` whose failure the shell would pass over.
  public var uncheckedCommand: [String]? {
    // After one of these, a `;` is syntax, or the writer has thought of failures.
    let deciding: Set<String> = ["{", "case", "for", "if", "set", "until", "while"]
    let harmless: Set<String> = [":", "echo", "exit", "export", "sleep", "trap", "true"]
    return commands.dropLast().prefix { !deciding.contains($0.words.first ?? "") }.first { command in
      command.hasSemicolon && !harmless.contains(command.words.drop(while: Self.isAssignment).first ?? ":")
    }?.words
  }

  /// Whether it begins with an `exec` that drops the rest of the text, or that cannot run what follows it.
  public var hasMisplacedExec: Bool {
    commands.first?.successor.map { commands.count > 1 || !Self.isProgram($0[0]) } ?? false
  }

  /// Whether SIGTERM for the shell's process is enough: a program has taken its place, or it waits with a trap.
  public var passesOnSignals: Bool {
    let hasTrap: Bool = commands.contains {
      $0.words.first == "trap" && $0.words.dropFirst(2).contains(where: ["TERM", "SIGTERM", "15"].contains)
    }
    // A trap runs only during `wait`, or between two commands.
    let pauses: Set<String> = ["until", "wait", "while"]
    if hasTrap, commands.contains(where: { !pauses.isDisjoint(with: $0.words) }) { return true }
    guard let successor = commands.last?.successor, commands.dropLast().last?.end != .pipe,
      !commands.contains(where: { $0.end == .background })
    else { return false }
    switch Call(successor) {
    case .line(let script): return script.passesOnSignals
    case .file: return false
    case nil: return true
    }
  }

  /// What a command line gives a shell to run.
  public enum Call {
    case line(ShellScript)
    case file(String)

    /// `nil` unless it starts a shell, also through a program such as env.
    public init?(_ words: [String]) {
      let name = { (word: String) -> String in String(word.split(separator: "/").last ?? "") }
      guard let first = words.first.map(name), shells.contains(first) || launchers.contains(first),
        let start = words.firstIndex(where: { shells.contains(name($0)) })
      else { return nil }
      var (rest, isLine): (ArraySlice<String>, Bool) = (words[(start + 1)...], false)
      while let word = rest.popFirst() {
        guard word.hasPrefix("-") || word.hasPrefix("+") else {
          self = isLine ? .line(ShellScript(word.utf8)) : .file(word)
          return
        }
        guard !word.hasPrefix("--") else { continue }
        isLine = isLine || word.contains("c")
        if word.contains(where: "oO".contains) { rest = rest.dropFirst() }
      }
      return nil
    }
  }

  // MARK: Words

  private static let operators: [(mark: String, end: Command.End)] = [
    ("&&", .sequence), ("||", .sequence), (";", .sequence), ("\n", .sequence), ("|", .pipe),
    ("&", .background),
    ("(", .parenthesis), (")", .parenthesis),
  ]

  private static func isProgram(_ word: String) -> Bool { !ownWords.contains(word) && !isAssignment(word) }

  private static func isAssignment(_ word: String) -> Bool {
    word.drop { $0.isLetter || $0.isNumber || $0 == "_" }.hasPrefix("=")
  }

  /// Takes the next word. A substitution stays in it, and so does a redirection such as `2>&1`.
  private static func word(_ rest: inout ArraySlice<UInt8>) -> String {
    var (text, closers, previous): ([UInt8], [Unicode.Scalar], Unicode.Scalar) = ([], [], " ")
    while let byte = rest.first {
      let mark: Unicode.Scalar = Unicode.Scalar(byte)
      let isRedirection: Bool = "<>".unicodeScalars.contains(previous) && "&|(".utf8.contains(byte)
      let opens: Bool =
        mark == "(" && (previous == "$" || closers.last == ")" || isRedirection && closers.isEmpty)
      if closers.isEmpty, !isRedirection, !opens, " \t\n;&|()".utf8.contains(byte) { break }
      rest.removeFirst()
      previous = mark
      if mark == closers.last {
        closers.removeLast()
        if mark == ")" { text.append(byte) }
      } else if closers.last == "'" {
        text.append(byte)
      } else if mark == "\\" {
        if let next = rest.popFirst() { text.append(next) }
      } else if mark == "\"" || mark == "`" || mark == "'" && closers.last != "\"" {
        closers.append(mark)
      } else {
        if opens { closers.append(")") }
        text.append(byte)
      }
    }
    return String(decoding: text, as: UTF8.self)
  }
}
