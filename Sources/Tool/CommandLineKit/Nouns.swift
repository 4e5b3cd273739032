extension CommandSpec {
  /// Whether another command follows it.
  var isNoun: Bool { takesCommands || !subcommands.isEmpty }

  /// Whether it runs without a verb behind it: a noun does if it has operands or options of its own.
  var runsAlone: Bool { !isNoun || !operands.isEmpty || !options.isEmpty }

  /// Its subcommands, each named with the noun: `lab up`.
  var qualifiedSubcommands: [CommandSpec] { subcommands.map(qualified) }

  /// The subcommand of that exact verb, named with the noun.
  func subcommand(named verb: String) -> CommandSpec? { subcommands.first { $0.name == verb }.map(qualified) }

  private func qualified(_ subcommand: CommandSpec) -> CommandSpec {
    var named = subcommand
    named.name = "\(name) \(subcommand.name)"
    return named
  }

  /// Without what is hidden in it.
  var shown: CommandSpec {
    var shown = self
    shown.options.removeAll(where: \.isHidden)
    shown.subcommands = subcommands.filter { !$0.isHidden }.map(\.shown)
    return shown
  }
}

extension ToolSpec {
  /// Every command, and behind a noun its subcommands, named as ``ParsedArguments/verb`` names them.
  public var allCommands: [CommandSpec] { commands.flatMap { [$0] + $0.qualifiedSubcommands } }

  /// The table as help, completions, suggestions and the manual page know it.
  var shown: ToolSpec {
    var shown = self
    guard !showsEverything else { return shown }
    shown.commands = commands.filter { !$0.isHidden }.map(\.shown)
    shown.common.removeAll(where: \.isHidden)
    return shown
  }

  func shown(_ command: CommandSpec) -> CommandSpec { showsEverything ? command : command.shown }

  /// The program's commands that may follow a noun, as a program that is called with the noun: whatever it suggests
  /// keeps the noun. The noun's own verbs come first.
  func under(_ noun: CommandSpec) -> ToolSpec {
    var inner = self
    inner.name = "\(name) \(noun.name)"
    inner.commands = commands.filter {
      noun.takesCommands && !$0.takesCommands && noun.subcommand(named: $0.name) == nil
    }
    return inner
  }

  /// What may follow a noun, as it is typed there.
  func verbs(of noun: CommandSpec) -> [CommandSpec] { noun.subcommands + under(noun).commands }
}
