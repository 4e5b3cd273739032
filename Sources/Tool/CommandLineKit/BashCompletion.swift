/// A script for bash, without the bash-completion package.
struct BashCompletion {
  let tool: ToolSpec
  let kinds: CompletionKinds

  private var function: String { "_" + tool.name.map { $0 == "-" ? "_" : String($0) }.joined() }

  var text: String {
    let valued = (tool.common + ToolSpec.standardOptions).filter { $0.placeholder != nil }.flatMap(
      \.spellings)
    let skip = valued.isEmpty ? [] : ["      \(valued.joined(separator: "|"))) ((i++)) ;;"]
    let lines =
      [
        "# bash completion for \(tool.name)",
        "\(function)() {",
        "  local cur=${COMP_WORDS[COMP_CWORD]} prev= verb= i",
        "  ((COMP_CWORD > 0)) && prev=${COMP_WORDS[COMP_CWORD-1]}",
        "  COMPREPLY=()",
        "  # bash splits --option=value at the sign",
        "  if [[ $cur == = ]]; then cur=",
        "  elif [[ $prev == = ]]; then prev=${COMP_WORDS[COMP_CWORD-2]}; fi",
        "  for ((i = 1; i < COMP_CWORD; i++)); do",
        "    case ${COMP_WORDS[i]} in",
      ] + skip + [
        "      -*|=) ;;"
      ] + verbSearch + [
        "    esac",
        "  done",
        "  case $verb in",
      ] + tool.commands.flatMap(branches) + [
        "  *)"
      ] + values(of: tool.options(of: nil)) + [
        "    if [[ $cur == -* ]]; then",
        "      \(reply(words: tool.options(of: nil).flatMap(\.spellings)))",
        "    elif [[ -z $verb ]]; then",
        "      \(reply(words: tool.commands.map(\.name)))",
        "    fi",
        "    ;;",
        "  esac",
        "}",
        "complete -F \(function) \(tool.name)",
      ]
    return lines.joined(separator: "\n") + "\n"
  }

  /// Sets `verb` to the first operand, and behind a noun to noun and verb. A noun that takes the program's commands is
  /// dropped before them.
  private var verbSearch: [String] {
    let nouns = tool.commands.filter(\.isNoun)
    guard !nouns.isEmpty else { return ["      *) verb=${COMP_WORDS[i]}; break ;;"] }
    let drops = nouns.compactMap { noun -> String? in
      let others = tool.under(noun).commands.map { ShellWord.quoted("\(noun.name) \($0.name)") }
      return others.isEmpty
        ? nil : "        case $verb in \(others.joined(separator: "|"))) verb=${COMP_WORDS[i]} ;; esac"
    }
    return ["      *)", "        verb=${verb:+$verb }${COMP_WORDS[i]}"] + drops
      + [
        "        case $verb in \(nouns.map(\.name).joined(separator: "|"))) ;; *) break ;; esac",
        "        ;;",
      ]
  }

  private func branches(of command: CommandSpec) -> [String] {
    command.qualifiedSubcommands.flatMap { branch(ShellWord.quoted($0.name), $0) }
      + branch(command.name, command, verbs: tool.verbs(of: command).map(\.name))
      + (command.isNoun && command.runsAlone ? branch("'\(command.name) '*", command) : [])
  }

  private func branch(_ pattern: String, _ command: CommandSpec, verbs: [String] = []) -> [String] {
    let options = tool.offeredOptions(of: command)
    var lines = ["  \(pattern))"] + values(of: options)
    lines += [
      "    if [[ $cur == -* ]]; then",
      "      \(reply(words: options.flatMap(\.spellings)))",
    ]
    var replies = command.operands.prefix(1).compactMap { reply(kinds($0)) }
    if !verbs.isEmpty { replies.append(reply(words: verbs, into: "-O \"${#COMPREPLY[@]}\" COMPREPLY")) }
    if !replies.isEmpty { lines += ["    else"] + replies.map { "      " + $0 } }
    return lines + ["    fi", "    ;;"]
  }

  /// Completion of the word behind an option that takes a value.
  private func values(of options: [OptionSpec]) -> [String] {
    let branches = options.filter { $0.placeholder != nil }.map { option in
      "    \(option.spellings.joined(separator: "|"))) \(reply(kinds(option)).map { $0 + "; " } ?? "")return ;;"
    }
    return branches.isEmpty ? [] : ["    case $prev in"] + branches + ["    esac"]
  }

  private func reply(_ kind: CompletionKind) -> String? {
    switch kind {
    case .words(let words): reply(words: words)
    case .script(let script): "mapfile -t COMPREPLY < <(compgen -W \"$(sh -c '\(script)')\" -- \"$cur\")"
    case .files: "compopt -o filenames 2>/dev/null; mapfile -t COMPREPLY < <(compgen -f -- \"$cur\")"
    case .folders: "compopt -o filenames 2>/dev/null; mapfile -t COMPREPLY < <(compgen -d -- \"$cur\")"
    case .nothing: nil
    }
  }

  private func reply(words: [String], into target: String = "COMPREPLY") -> String {
    "mapfile -t \(target) < <(compgen -W \(ShellWord.quoted(words.joined(separator: " "))) -- \"$cur\")"
  }
}
