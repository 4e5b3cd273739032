/// `complete` commands for fish, each with its condition.
struct FishCompletion {
  let tool: ToolSpec
  let kinds: CompletionKinds

  var text: String {
    var lines = ["# fish completion for \(tool.name)", "complete -c \(tool.name) -f"]
    for command in tool.commands {
      lines.append(
        "complete -c \(tool.name) -n __fish_use_subcommand -a \(command.name) -d \(ShellWord.fishQuoted(command.summary))"
      )
    }
    lines += (tool.common + ToolSpec.standardOptions).map { line(of: $0, condition: nil) }
    for command in tool.commands {
      let verbs = tool.verbs(of: command)
      // fish sees words, not their order: `list` is not meant in `boot list`.
      let nouns = tool.commands.filter { $0.subcommand(named: command.name) != nil }
      let alone = condition(with: [command], without: nouns + verbs)
      lines += verbs.map {
        "complete -c \(tool.name) \(alone) -a \($0.name) -d \(ShellWord.fishQuoted($0.summary))"
      }
      lines += self.lines(of: command, condition: alone)
      lines += command.subcommands.flatMap { self.lines(of: $0, condition: condition(with: [command, $0])) }
    }
    return lines.joined(separator: "\n") + "\n"
  }

  private func condition(with seen: [CommandSpec], without unseen: [CommandSpec] = []) -> String {
    var tests = seen.map { "__fish_seen_subcommand_from \($0.name)" }
    if !unseen.isEmpty {
      tests.append("not __fish_seen_subcommand_from " + unseen.map(\.name).joined(separator: " "))
    }
    return "-n " + ShellWord.fishQuoted(tests.joined(separator: "; and "))
  }

  private func lines(of command: CommandSpec, condition: String) -> [String] {
    // fish does not count operands: what any of them may be is offered for each.
    command.options.map { line(of: $0, condition: condition) }
      + command.operands.compactMap { arguments(kinds($0)) }.map {
        "complete -c \(tool.name) \(condition) \($0)"
      }
  }

  private func line(of option: OptionSpec, condition: String?) -> String {
    let short = option.short.map { " -s \($0)" } ?? ""
    let value = option.placeholder == nil ? "" : self.value(kinds(option))
    return "complete -c \(tool.name)" + (condition.map { " \($0)" } ?? "")
      + "\(short) -l \(option.long)\(value)"
      + " -d \(ShellWord.fishQuoted(option.help))"
  }

  /// `-r` needs a value; `-x` needs one, too, and keeps file names out of the list.
  private func value(_ kind: CompletionKind) -> String {
    kind == .files ? " -r -F" : " -x" + (arguments(kind).map { " \($0)" } ?? "")
  }

  private func arguments(_ kind: CompletionKind) -> String? {
    switch kind {
    case .words(let words): "-a \(ShellWord.fishQuoted(words.joined(separator: " ")))"
    case .script(let script): "-a \(ShellWord.fishQuoted("(sh -c '\(script)')"))"
    case .files: "-F"
    case .folders: "-a '(__fish_complete_directories)'"
    case .nothing: nil
    }
  }
}
