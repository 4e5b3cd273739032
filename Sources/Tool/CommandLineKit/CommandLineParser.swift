import Diagnostics

extension ToolSpec {
  /// Reads a command line.
  ///
  /// The verb is the first operand and is not abbreviated; common options may stand before it, all
  /// options behind it, in any order with operands, until `--`. A noun's verb follows it in the same way.
  ///
  /// - Parameters:
  ///   - words: The words behind the program's name.
  ///   - color: Whether help may hold escape sequences for bold text; the caller knows the terminal.
  public func parse(_ words: [String], color: Bool = false) -> ParseOutcome {
    var help: HelpText { HelpText(tool: shown, isColored: color) }
    let options = options(of: nil)
    for item in GetoptScanner.scan(words, options: options) {
      switch item {
      case .operand(let verb, let place):
        var others = words
        others.remove(at: place)
        return parse(verb: verb, others, color: color)
      case .option(let index, _) where options[index].long == "help": return .help(help.text)
      case .option(let index, _) where options[index].long == "version":
        return .version(versionLine)
      case .option(let index, let value):
        if let fault = choiceFault(options[index], value) { return failure(fault, command: nil) }
      default:
        if let fault = earlyFault(of: item, options, among: shown.allCommands) {
          return failure(fault, command: nil)
        }
      }
    }
    return .failure(help.brief)
  }

  private func parse(verb: String, _ words: [String], color: Bool) -> ParseOutcome {
    guard let command = command(named: verb) else {
      return verb == "help" ? help(on: words[...], color: color) : unknownCommand(verb)
    }
    return command.isNoun ? parse(noun: command, words, color: color) : parse(command, words, color: color)
  }

  private func help(on topics: ArraySlice<String>, color: Bool) -> ParseOutcome {
    let help = HelpText(tool: shown, isColored: color)
    guard let topic = topics.first else { return .help(help.text) }
    if topic == "all" { return .help(help.fullText) }
    if topic == "options" { return .help(help.optionsText) }
    guard let command = command(named: topic) else { return unknownCommand(topic) }
    guard command.isNoun, let verb = topics.dropFirst().first, !verb.hasPrefix("-") else {
      return .help(help.text(of: shown(command)))
    }
    if let subcommand = command.subcommand(named: verb) { return .help(help.text(of: shown(subcommand))) }
    let inner = under(command)
    return inner.command(named: verb) == nil
      ? unknownCommand(verb, behind: command) : inner.help(on: topics.dropFirst(), color: color)
  }

  private func parse(noun: CommandSpec, _ words: [String], color: Bool) -> ParseOutcome {
    let options = options(of: noun)
    scan: for item in GetoptScanner.scan(words, options: options) {
      switch item {
      case .operand(let verb, let place):
        if noun.runsAlone, words[..<place].contains("--") { break scan }
        var others = words
        others.remove(at: place)
        if let outcome = parse(verb: verb, behind: noun, others, color: color) { return outcome }
        if noun.runsAlone { break scan }
        return verb == "help"
          ? help(on: [noun.name] + others[...], color: color) : unknownCommand(verb, behind: noun)
      case .option(let index, _) where ["help", "version"].contains(options[index].long):
        return parse(noun, words, color: color)
      case .option: break
      default:
        if noun.runsAlone { break scan }
        let verbs = shown.verbs(of: noun.shown)
        if let fault = under(noun).earlyFault(of: item, options, among: verbs) {
          return failure(fault, command: noun)
        }
      }
    }
    if noun.runsAlone { return parse(noun, words, color: color) }
    let help = HelpText(tool: shown, isColored: color).text(of: shown(noun))
    return .failure("\(name) \(noun.name): COMMAND is missing\n\n" + help)
  }

  /// `nil` if the noun takes no such verb.
  private func parse(verb: String, behind noun: CommandSpec, _ words: [String], color: Bool) -> ParseOutcome?
  {
    if let subcommand = noun.subcommand(named: verb) { return parse(subcommand, words, color: color) }
    let inner = under(noun)
    guard inner.command(named: verb) != nil else { return nil }
    switch inner.parse(verb: verb, words, color: color) {
    case .run(var arguments):
      arguments.under = noun.name
      return .run(arguments)
    case .version: return .version(versionLine)
    case let other: return other
    }
  }

  private func parse(_ command: CommandSpec, _ words: [String], color: Bool) -> ParseOutcome {
    let options = options(of: command)
    var operands: [String] = []
    var given: [String: [String]] = [:]
    var faults: [Fault] = []
    for item in GetoptScanner.scan(words, options: options) {
      switch item {
      case .operand(let word, _): operands.append(word)
      case .option(let index, _) where options[index].long == "help":
        return .help(HelpText(tool: shown, isColored: color).text(of: shown(command)))
      case .option(let index, _) where options[index].long == "version":
        return .version(versionLine)
      case .option(let index, let value):
        given[options[index].long, default: []] += value.map { [$0] } ?? []
        if choiceFault(options[index], value) != nil {
          let offered: OptionSpec? = command.common?.first { $0.long == options[index].long }
          faults += [choiceFault(offered ?? options[index], value)].compactMap(\.self)
        }
      case .unknown(let typed) where command.passesOn(after: operands):
        faults.append(Fault(message: "no option `\(typed)`", hint: command.dashesHint(operands)))
      default: if let fault = fault(of: item, options) { faults.append(fault) }
      }
    }
    if let fault = faults.first ?? operandFault(operands, command) { return failure(fault, command: command) }
    var arguments = ParsedArguments(verb: command.name, operands: operands, given: given, options: options)
    arguments.operandsAfterDashes = words.firstIndex(of: "--").map {
      min(words.count - $0 - 1, operands.count)
    }
    return .run(arguments)
  }

  // MARK: What can be wrong

  private struct Fault {
    let message: String
    var hint: String?
  }

  private func failure(_ fault: Fault, command: CommandSpec?) -> ParseOutcome {
    let caller = ([name] + (command.map { [$0.name] } ?? [])).joined(separator: " ")
    let hint = fault.hint.map { "  help: \($0)\n" } ?? ""
    return .failure("\(caller): \(fault.message)\n\(hint)  help: run `\(caller) --help` for usage\n")
  }

  private func unknownCommand(_ verb: String, behind noun: CommandSpec? = nil) -> ParseOutcome {
    let known = noun.map { shown.verbs(of: $0.shown) } ?? shown.commands
    let caller = noun.map { under($0).name } ?? name
    // The word may be right, and only lack the noun before it.
    let owner: CommandSpec? = known.first { $0.subcommands.contains { $0.name == verb } }
    let near = owner.map { "\($0.name) \(verb)" } ?? Suggestion.nearest(to: verb, in: known.map(\.name))
    let acceptsProgramCommands = noun?.takesCommands ?? true
    let equivalent = acceptsProgramCommands ? suggestedCommands[verb] : nil
    let suggestion = equivalent ?? near
    return failure(
      Fault(message: "no command `\(verb)`", hint: suggestion.map { "did you mean `\(caller) \($0)`?" }),
      command: noun)
  }

  private func fault(of item: ScannedItem, _ options: [OptionSpec]) -> Fault? {
    switch item {
    case .option, .operand: nil
    case .unknown(let typed): unknownOption(typed, options)
    case .abbreviated(let typed, let index) where options[index].isHidden: unknownOption(typed, options)
    case .abbreviated(let typed, let index):
      Fault(message: "options cannot be abbreviated: `\(typed)`", hint: "write `--\(options[index].long)`")
    case .missingValue(let index):
      Fault(
        message: "option `--\(options[index].long)` needs a value",
        hint: "write `--\(options[index].long) \(options[index].placeholder ?? "VALUE")`")
    case .unwantedValue(let index): Fault(message: "option `--\(options[index].long)` takes no value")
    case .failed: Fault(message: "out of memory")
    }
  }

  private func unknownOption(_ typed: String, _ options: [OptionSpec]) -> Fault {
    let near = Suggestion.nearest(to: typed, in: options.filter { !$0.isHidden }.map { "--" + $0.long })
    return Fault(message: "no option `\(typed)`", hint: near.map { "did you mean `\($0)`?" })
  }

  /// Before the command, an option that only commands have is in the wrong place, not unknown.
  private func earlyFault(of item: ScannedItem, _ options: [OptionSpec], among commands: [CommandSpec])
    -> Fault?
  {
    guard case .unknown(let typed) = item,
      let owner = commands.first(where: {
        $0.options.contains { typed == "--\($0.long)" || typed == $0.short.map { "-\($0)" } }
      })
    else { return fault(of: item, options) }
    return Fault(
      message: "option `\(typed)` must come after the command", hint: "write `\(name) \(owner.name) \(typed)`"
    )
  }

  private func choiceFault(_ option: OptionSpec, _ value: String?) -> Fault? {
    guard let value, !option.choices.isEmpty, !option.choices.contains(value) else { return nil }
    return wrongChoice("option `--\(option.long)`", value, option.choices)
  }

  private func wrongChoice(_ owner: String, _ value: String, _ choices: [String]) -> Fault {
    let near = Suggestion.nearest(to: value, in: choices)
    let all = "one of " + choices.joined(separator: ", ")
    return Fault(
      message: "\(owner) cannot be `\(value)`",
      hint: near.map { "did you mean `\($0)`? Use \(all)" } ?? "use \(all)")
  }

  private func operandFault(_ operands: [String], _ command: CommandSpec) -> Fault? {
    let usage = "usage: \(HelpText.usage(of: command, in: self))"
    let required = command.operands.filter(\.isRequired)
    if operands.count < required.count {
      return Fault(message: "\(required[operands.count].name) is missing", hint: usage)
    }
    let mayRepeat = command.operands.last?.mayRepeat ?? false
    if operands.count > command.operands.count, !mayRepeat {
      return Fault(message: "unexpected operand `\(operands[command.operands.count])`", hint: usage)
    }
    for (index, word) in operands.enumerated() {
      guard let operand = index < command.operands.count ? command.operands[index] : command.operands.last
      else { break }
      if !operand.choices.isEmpty, !operand.choices.contains(word) {
        return wrongChoice(operand.name, word, operand.choices)
      }
    }
    return nil
  }
}

extension CommandSpec {
  /// Whether the words for another program may have begun among these operands.
  fileprivate func passesOn(after words: [String]) -> Bool {
    operands.last?.passesOn != nil && words.count > operands.dropLast().count { $0.arity == .one }
  }

  /// It names the word at which they begin only where no other reading is possible.
  fileprivate func dashesHint(_ words: [String]) -> String {
    let last: Int = operands.count - 1
    return operands[last].passesOn == .all && operands.dropLast().allSatisfy { $0.arity == .one }
      ? "if it is one of `\(words[last])`, put `--` before that word"
      : "if it belongs to the \(operands[last].name.lowercased()), put `--` before its first word"
  }
}
