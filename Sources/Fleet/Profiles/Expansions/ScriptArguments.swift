internal import FleetModel

/// Tells which arguments of a command are written in another language, where `$` and `%` have meanings of their own.
struct ScriptArguments {
  private static let shells: Set<String> = ShellScript.shells.union(["fish", "flock", "runuser", "su"])
  /// The names of interpreters, without the version that may follow them.
  private static let interpreters: Set<String> = ["lua", "node", "nodejs", "perl", "php", "python", "ruby"]
  /// Programs that take a script or a pattern as an operand.
  private static let filters: Set<String> = ["awk", "gawk", "grep", "jq", "mawk", "sed"]
  /// Programs that pass an argument with spaces to a shell.
  private static let shellCallers: Set<String> = ["autossh", "parallel", "ssh", "watch"]
  /// Programs that run another program, which one of their arguments names.
  private static let launchers: Set<String> = [
    "busybox", "chrt", "dumb-init", "env", "flock", "gosu", "ionice", "nice", "nohup", "runuser", "setpriv",
    "setsid", "stdbuf", "sudo", "taskset", "timeout", "tini",
  ]
  /// Programs that have placeholders with `%`.
  private static let formatters: Set<String> = [
    "autossh", "celery", "date", "ffmpeg", "find", "git", "printf", "ssh", "stat", "time", "tmux", "uwsgi",
  ]

  private let words: [String]
  /// The file name of each word that may name a program, and an empty text for any other.
  private let names: [String]

  init(_ words: [String]) {
    let fileName = { (word: String) in String(word.split(separator: "/").last ?? "") }
    let isLaunched = Self.launchers.contains(fileName(words.first ?? ""))
    self.words = words
    names = words.enumerated().map { index, word in
      index == 0 || isLaunched || word.contains("bin/") ? fileName(word) : ""
    }
  }

  /// Returns whether a word is `-c`, alone or with other options of a shell.
  static func isShellScriptOption(_ word: String) -> Bool {
    word.hasPrefix("-") && word.contains("c") && word.dropFirst().allSatisfy("celuvxi".contains)
  }

  /// Returns whether the argument at `index` is a script.
  func isScript(at index: Int) -> Bool {
    let programs = names[..<index]
    let word = words[index]
    let hasSpace = word.contains(where: \.isWhitespace)
    if programs.contains("envsubst") || (hasSpace && programs.contains(where: Self.shellCallers.contains)) {
      return true
    }
    if programs.contains(where: Self.filters.contains) {
      // Neither a variable at the start of a word nor awk's `-v NAME=VALUE` is a script.
      let startsWithVariable = word.hasPrefix("$") && !hasSpace && !word.contains(where: "=~.<>".contains)
      return !startsWithVariable && !word.hasPrefix("${") && (words[index - 1] != "-v" || !word.contains("="))
    }
    guard let option = words[..<index].last, option.hasPrefix("-") else { return false }
    let options = words[..<index].reversed().prefix { $0.hasPrefix("-") }
    if programs.contains(where: Self.shells.contains) {
      return options.contains { Self.isShellScriptOption($0) || $0 == "--command" }
        && !words[..<(index - options.count)].contains(where: Self.isShellScriptOption)
    }
    let isScriptOption = ["-c", "-e", "-r", "-E", "-ne", "-pe", "--command", "--eval"].contains(option)
    // An application's own `-c` names a file, and does not follow the interpreter directly.
    let program = names[..<(index - options.count)].last ?? ""
    let followsInterpreter = Self.interpreters.contains(String(program.prefix(while: \.isLetter)))
    return isScriptOption && (followsInterpreter || hasSpace)
  }

  /// Returns whether the argument at `index` is a format, judging by its program or its option.
  func isFormat(at index: Int) -> Bool {
    if names[..<index].contains(where: Self.formatters.contains) { return true }
    let word = words[index]
    // The JVM replaces `%p` and `%t` in the names of its logs.
    if word.hasPrefix("-X") || word.hasPrefix("+") { return true }
    let option = word.hasPrefix("-") ? String(word.prefix { $0 != "=" }) : words[..<index].last ?? ""
    return option.hasPrefix("-") && Self.namesFormat(option)
  }

  /// Returns whether the name of an option or a variable says that its value is a format.
  static func namesFormat(_ name: String) -> Bool {
    ["format", "fmt", "pattern", "template", "filter", "query"].contains(where: name.lowercased().contains)
  }
}
