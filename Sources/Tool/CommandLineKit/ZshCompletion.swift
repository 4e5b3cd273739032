/// A function for zsh's completion system: `_arguments` once for the common options and the command,
/// once for each command.
struct ZshCompletion {
  let tool: ToolSpec
  let kinds: CompletionKinds

  private var function: String { "_" + tool.name }

  var text: String {
    let top = tool.common + ToolSpec.standardOptions
    let commands = tool.commands.map { "    " + Self.entry(of: $0) }
    let head =
      [
        "#compdef \(tool.name)", "", "\(function)() {", "  local curcontext=$curcontext state line ret=1",
        "  local -a commands",
      ]
      + ["  commands=("] + commands + ["  )"]
    let arguments =
      ["  _arguments -C \\"] + top.map { "    \(specification(of: $0)) \\" }
      + ["    '1: :->command' \\", "    '*:: :->rest' && ret=0"]
    let states =
      [
        "  case $state in", "  command) _describe -t commands command commands && ret=0 ;;", "  rest)",
        "    case $line[1] in",
      ]
      + tool.commands.flatMap(branch) + ["    esac", "    ;;", "  esac", "  return ret", "}"]
    return (head + arguments + states + ["", "\(function) \"$@\""]).joined(separator: "\n") + "\n"
  }

  private static func entry(of command: CommandSpec) -> String {
    ShellWord.quoted(escaped(command.name) + ":" + command.summary)
  }

  private func branch(of command: CommandSpec) -> [String] {
    ["    \(command.name))"] + (command.isNoun ? verbs(of: command) : arguments(of: command)) + ["      ;;"]
  }

  /// The verb behind a noun, as the command behind the program. What is not one of its own gets back the word that
  /// `_arguments` has taken from the front.
  private func verbs(of noun: CommandSpec) -> [String] {
    let restore = "      words=(\(noun.name) \"${words[@]}\"); ((CURRENT++))"
    let others = tool.under(noun).commands.map(\.name).joined(separator: "|")
    var rest = noun.subcommands.flatMap(branch)
    if !others.isEmpty { rest += ["    \(others))", restore, "      \(function) && ret=0", "      ;;"] }
    if noun.runsAlone { rest += ["    *)", restore] + arguments(of: noun) + ["      ;;"] }
    var lines = ["      commands=("] + tool.verbs(of: noun).map { "        " + Self.entry(of: $0) }
    lines += ["      )", "      state=", "      _arguments -C \\"]
    lines += tool.options(of: noun).map { "        \(specification(of: $0)) \\" }
    lines += ["        '1: :->command' \\", "        '*:: :->rest' && ret=0", "      case $state in"]
    lines += ["      command)", "        _describe -t commands command commands && ret=0"]
    if noun.runsAlone { lines += arguments(of: noun).map { "  " + $0 } }
    lines += ["        ;;", "      rest)", "        case $line[1] in"] + rest.map { "    " + $0 }
    return lines + ["        esac", "        ;;", "      esac"]
  }

  private func arguments(of command: CommandSpec) -> [String] {
    let options = tool.offeredOptions(of: command).map { "        \(specification(of: $0))" }
    let operands = command.operands.map { operand in
      let place = operand.mayRepeat ? "*" : operand.isRequired ? "" : ":"
      return
        "        \(ShellWord.quoted("\(place):\(Self.escaped(operand.name)):\(action(kinds(operand)))"))"
    }
    let body = (options + operands).joined(separator: " \\\n")
    return ["      _arguments \\", "\(body) && ret=0"]
  }

  /// `'(-h --help)'{-h,--help}'[help]:DIR:_files'`, once for each spelling.
  private func specification(of option: OptionSpec) -> String {
    var mayRepeat = false
    if case .many = option.value { mayRepeat = true }
    let value = option.placeholder.map { ":\(Self.escaped($0)):\(action(kinds(option)))" } ?? ""
    let help = "[" + option.help.reduce(into: "") { $0 += "[]\\".contains($1) ? "\\\($1)" : String($1) } + "]"
    return option.spellings.map { spelling in
      let front =
        mayRepeat ? "*" : option.spellings.count > 1 ? "(\(option.spellings.joined(separator: " ")))" : ""
      let sign = value.isEmpty ? "" : spelling.hasPrefix("--") ? "=" : "+"
      return ShellWord.quoted(front + spelling + sign + help + value)
    }.joined(separator: " ")
  }

  private func action(_ kind: CompletionKind) -> String {
    switch kind {
    case .words(let words): "(" + words.joined(separator: " ") + ")"
    case .script(let script): "($(sh -c '\(script)'))"
    case .files: "_files"
    case .folders: "_files -/"
    case .nothing: " "
    }
  }

  /// Colons separate the parts of a specification.
  private static func escaped(_ text: String) -> String {
    text.reduce(into: "") { $0 += ":\\".contains($1) ? "\\\($1)" : String($1) }
  }
}
