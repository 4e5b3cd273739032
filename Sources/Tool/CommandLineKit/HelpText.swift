/// Help as a terminal shows it: 80 columns, headings in bold where colour is allowed.
struct HelpText {
  private static let width = 80
  private static let column = 26

  let tool: ToolSpec
  let isColored: Bool

  /// `--help` without a command.
  var text: String { tool.mainCommands.isEmpty || tool.showsEverything ? fullText : overview }

  /// The text of `help all`, which describes every command, the common options and the exit statuses.
  var fullText: String {
    var lines = ["\(tool.name): \(tool.summary)", ""]
    lines += section("Usage", ["  \(tool.name) COMMAND [OPTION]... [OPERAND]..."])
    for heading in headings {
      let group = tool.commands.filter { $0.heading == heading }
      lines += section(heading, group.flatMap { row("  \($0.name)", $0.summary) })
    }
    lines += section("Options", rows(of: sharedOptions))
    lines += section("Exit status", exitStatus)
    lines.append("Run `\(tool.name) COMMAND --help` for a command's options and examples.")
    return lines.joined(separator: "\n") + "\n"
  }

  /// The text of `help options`, which explains the common options and the exit statuses.
  var optionsText: String {
    let lines = section("Common options", rows(of: sharedOptions)) + section("Exit status", exitStatus)
    return lines.joined(separator: "\n")
  }

  /// One screen that describes the main commands and names the others by group.
  private var overview: String {
    var lines = WrappedText.lines(
      of: "\(tool.name): \(tool.summary). \(tool.introduction)", width: Self.width)
    lines += ["", "Usage: \(tool.name) COMMAND [OPTION]... [OPERAND]...", ""]
    var mainRows: [String] = []
    for name in tool.mainCommands {
      guard let command = tool.command(named: name) else { continue }
      mainRows += WrappedText.row("  \(name)", command.summary, column: 11, width: Self.width)
    }
    lines += section("Main commands", mainRows)
    lines += section("Other commands", headings.flatMap { otherCommandRows(under: $0) })
    lines.append("Run `\(tool.name) COMMAND --help` for details, or `\(tool.name) help all` for a list.")
    lines.append(optionsHint)
    return lines.joined(separator: "\n") + "\n"
  }

  private var headings: [String] {
    var result: [String] = []
    for command in tool.commands where !result.contains(command.heading) { result.append(command.heading) }
    return result
  }

  private var sharedOptions: [OptionSpec] {
    (tool.summarisedCommon ?? tool.common) + ToolSpec.standardOptions
  }

  private var optionsHint: String {
    // The tool's name can include a parent command, as in `imagegen lab`.
    let program = tool.name.prefix(while: { $0 != " " })
    return "Run `\(program) help options` for the common options and the exit statuses."
  }

  private func otherCommandRows(under heading: String) -> [String] {
    let commands = tool.commands.filter { $0.heading == heading && !tool.mainCommands.contains($0.name) }
    guard !commands.isEmpty else { return [] }
    let names = commands.map(\.name).joined(separator: ", ")
    return WrappedText.row("  \(heading)", names, column: 34, width: Self.width)
  }

  /// Names the common options that a command reads, and describes those for which it has values of its own.
  private func commonOptionRows(for command: CommandSpec) -> [String] {
    if tool.showsEverything { return rows(of: tool.commonOptions(of: command)) }
    let options = command.common ?? tool.common
    guard !options.isEmpty else { return [] }
    let names = options.map { "--\($0.long)" }.joined(separator: ", ")
    let sharedTerms = sharedOptions.map { Self.term(of: $0) }
    let specialized = options.filter { !sharedTerms.contains(Self.term(of: $0)) }
    return ["  \(names)"] + rows(of: specialized)
  }

  /// What is said when nothing was asked for: where to start.
  var brief: String {
    var lines = ["\(tool.name): \(tool.summary)", ""]
    lines += section("Usage", ["  \(tool.name) COMMAND [OPTION]... [OPERAND]..."])
    let examples = tool.commands.prefix(3).compactMap(\.examples.first).flatMap(Self.lines)
    lines += section("Examples", examples)
    lines.append("Run `\(tool.name) --help` for a list of commands.")
    return lines.joined(separator: "\n") + "\n"
  }

  /// `--help` of a command.
  func text(of command: CommandSpec) -> String {
    var lines = ["\(tool.name) \(command.name): \(command.summary)", ""]
    lines += section("Usage", Self.usages(of: command, in: tool).map { "  " + $0 })
    let discussion = WrappedText.lines(of: command.discussion, width: Self.width)
    lines += discussion.isEmpty ? [] : discussion + [""]
    let others = command.takesCommands ? row("  COMMAND", "any other command of \(tool.name)") : []
    lines += section("Commands", command.subcommands.flatMap { row("  \($0.name)", $0.summary) } + others)
    lines += section("Operands", command.operands.flatMap { row("  \($0.name)", Self.help(of: $0)) })
    lines += section("Options", rows(of: command.options))
    lines += section("Common options", commonOptionRows(for: command))
    lines += section("Examples", command.examples.flatMap(Self.lines))
    if command.isNoun {
      lines.append("Run `\(tool.name) \(command.name) COMMAND --help` for a command's options and examples.")
    }
    lines.append(optionsHint)
    return lines.joined(separator: "\n") + "\n"
  }

  /// The ways to call a command: alone, and with a verb.
  static func usages(of command: CommandSpec, in tool: ToolSpec) -> [String] {
    (command.runsAlone ? [usage(of: command, in: tool)] : [])
      + (command.isNoun ? ["\(tool.name) \(command.name) COMMAND [OPTION]... [OPERAND]..."] : [])
  }

  /// `imagegen build [OPTION]... NODE...`.
  static func usage(of command: CommandSpec, in tool: ToolSpec) -> String {
    let operands = command.usage ?? command.operands.map(\.usage).joined(separator: " ")
    return ["\(tool.name) \(command.name) [OPTION]...", operands].filter { !$0.isEmpty }.joined(
      separator: " ")
  }

  /// An option's names and value: `-h, --help`, `--jobs N`.
  static func term(of option: OptionSpec) -> String {
    let short = option.short.map { "-\($0), " } ?? ""
    return short + "--\(option.long)" + (option.placeholder.map { " \($0)" } ?? "")
  }

  /// An option's help with what else there is to say of it.
  static func help(of option: OptionSpec) -> String {
    var text = option.help
    if case .many = option.value { text += "; repeatable" }
    if let defaultValue = option.defaultValue { text += " (default: \(defaultValue))" }
    return text
  }

  static func help(of operand: OperandSpec) -> String {
    operand.choices.isEmpty ? operand.help : "\(operand.help): \(operand.choices.joined(separator: ", "))"
  }

  private var exitStatus: [String] {
    tool.exitStatus.flatMap { WrappedText.row("  \($0.status)", $0.meaning, column: 6, width: Self.width) }
  }

  private static func lines(of example: CommandSpec.Example) -> [String] {
    ["  \(example.command)"] + WrappedText.lines(of: example.what, width: width - 6).map { "      " + $0 }
  }

  /// A heading and its lines with an empty line behind; nothing when there are no lines.
  private func section(_ title: String, _ lines: [String]) -> [String] {
    guard !lines.isEmpty else { return [] }
    return [isColored ? "\u{1b}[1m\(title):\u{1b}[0m" : "\(title):"] + lines + [""]
  }

  private func rows(of options: [OptionSpec]) -> [String] {
    options.flatMap { option in
      row((option.short == nil ? "      " : "  ") + Self.term(of: option), Self.help(of: option))
    }
  }

  private func row(_ term: String, _ text: String) -> [String] {
    WrappedText.row(term, text, column: Self.column, width: Self.width)
  }
}
