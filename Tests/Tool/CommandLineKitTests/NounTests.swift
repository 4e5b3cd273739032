import CommandLineKit
import Host
import Testing

@Suite struct NounTests {
  /// The sample with a noun that takes commands, a plain noun, a noun that is a command, and hidden things.
  private static let tool = {
    var tool = sample
    tool.commands += [
      CommandSpec(
        "trial", summary: "try in the test kitchen",
        subcommands: [
          CommandSpec(
            "heat", summary: "heat the oven", options: [.from],
            examples: [.init("baker trial heat", "heat it")]),
          CommandSpec(
            "exec", summary: "run a program", operands: [OperandSpec("WORD", .any, help: "its words")],
            examples: [.init("baker trial exec -- ls -l", "look around")]),
          CommandSpec("smoulder", summary: "keep the embers", isHidden: true, examples: []),
        ], takesCommands: true, examples: [.init("baker trial bake rye", "try a loaf")]),
      CommandSpec(
        "shelf", summary: "keep loaves",
        subcommands: [
          CommandSpec(
            "sell", summary: "sell them all",
            options: [
              OptionSpec("cheap", help: "at half"), .stale,
            ],
            examples: [.init("baker shelf sell", "sell all")])
        ], examples: [.init("baker shelf sell", "sell all")]),
      CommandSpec(
        "flour", summary: "order flour",
        operands: [OperandSpec("MILL", .optional, choices: ["set", "old"], help: "who")],
        subcommands: [
          CommandSpec("set", summary: "say how much", examples: [.init("baker flour set", "say it")])
        ],
        examples: [.init("baker flour", "order it")]),
      CommandSpec("sweep", summary: "sweep up", isHidden: true, examples: []),
    ]
    return tool
  }()

  private func outcome(_ line: String) -> String {
    switch Self.tool.parse(line.split(separator: " ").map(String.init)) {
    case .run(let arguments):
      let flags = [OptionSpec.from, .all, .quiet, .stale].filter(arguments.contains).map(\.long)
      return "run \(arguments.under ?? "-") [\(arguments.verb)] "
        + (arguments.operands + flags).joined(separator: ",")
    case .help(let text): return "help " + text
    case .version(let text): return "version " + text
    case .failure(let text): return "failure " + text
    }
  }

  @Test(arguments: [
    ("trial heat --from x", "run - [trial heat] from"),
    ("-q trial --format json heat", "run - [trial heat] quiet"),
    ("trial exec -- curl -s --all --", "run - [trial exec] curl,-s,--all,--"),
    ("trial bake rye --all", "run trial [bake] rye,all"), ("trial shelf sell", "run trial [shelf sell] "),
    ("trial bake trial heat", "run trial [bake] trial,heat"), ("flour", "run - [flour] "),
    ("flour old", "run - [flour] old"), ("flour set", "run - [flour set] "),
    ("flour -- set", "run - [flour] set"),
    ("sweep", "run - [sweep] "), ("trial smoulder", "run - [trial smoulder] "),
    ("shelf sell --stale", "run - [shelf sell] stale"), ("trial bake --version", "version baker 1.2.3\n"),
  ])
  func `a verb follows its noun`(line: String, expected: String) { #expect(outcome(line) == expected) }

  @Test(arguments: [
    ("trial", "failure baker trial: COMMAND is missing\n\nbaker trial: try in the test kitchen\n"),
    ("trial haet", "failure baker trial: no command `haet`\n  help: did you mean `baker trial heat`?\n"),
    ("trial bkae", "failure baker trial: no command `bkae`\n  help: did you mean `baker trial bake`?\n"),
    ("trial trial", "failure baker trial: no command `trial`"),
    ("shelf bake", "failure baker shelf: no command"),
    (
      "trial --from x heat",
      "failure baker trial: option `--from` must come after the command\n  help: write `baker trial heat --from`"
    ),
    ("trial heat --all", "failure baker trial heat: no option `--all`"),
    ("trial sell", "failure baker trial sell: LOAF is missing\n  help: usage: baker trial sell "),
    ("trial --help", "help baker trial: "), ("help trial", "help baker trial: "),
    ("help trial heat", "help baker trial heat: heat the oven\n"),
    ("trial heat -h", "help baker trial heat: "),
    ("trial help heat", "help baker trial heat: "),
    ("help trial shelf sell", "help baker trial shelf sell: "),
    ("help trial haet", "failure baker trial: no command `haet`"),
  ])
  func `help and mistakes name noun and verb`(line: String, start: String) {
    #expect(outcome(line).hasPrefix(start), "\(outcome(line))")
  }

  @Test func `a noun's help and the manual page list its verbs`() {
    #expect(
      outcome("trial -h").contains(
        """
        Commands:
          heat                    heat the oven
          exec                    run a program
          COMMAND                 any other command of baker

        """))
    #expect(Self.tool.manualPage.contains(#".SS "baker trial heat [OPTION]...""#))
  }

  @Test func `what is hidden is named nowhere`() {
    let texts =
      [
        "-h", "trial -h", "trial", "shelf sell -h", "swep", "trial swep", "trial smolder",
        "shelf sell --stal", "--stal",
      ]
      .map(outcome) + CompletionShell.allCases.map { Self.tool.completions(for: $0) } + [Self.tool.manualPage]
    for text in texts { #expect(!["sweep", "smoulder", "stale"].contains { text.contains($0) }, "\(text)") }
  }

  @Test func `faults of subcommands are faults of the table`() {
    #expect(Self.tool.tableFaults == [])
    var tool = Self.tool
    tool.commands[4].subcommands += [tool.commands[4].subcommands[0], tool.commands[5]]
    tool.commands[4].subcommands[0].examples = []
    #expect(
      tool.tableFaults == [
        "duplicate command shelf sell", "baker shelf flour is a noun behind a noun",
        "baker shelf sell has no example",
      ])
  }

  @Test(arguments: [
    ("trial ", "bake batter exec flour heat sell shelf"), ("trial heat --f", "--format --from"),
    ("trial --format json h", "heat"), ("trial bake --a", "--all"), ("trial shelf ", "sell"),
    ("trial shelf sell --c", "--cheap"), ("sell --c", ""), ("flour ", "old set set"), ("flour old o", "old"),
  ])
  func `bash completes verbs and their options`(line: String, expected: String) throws {
    let script =
      Self.tool.completions(for: .bash)
      + #"COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _baker; echo "${COMPREPLY[@]}""#
    let words = line.split(separator: " ", omittingEmptySubsequences: false).map(String.init)
    let result = try HostProgram.run(["bash", "--norc", "-c", script, "bash", "baker"] + words)
    let offered = String(decoding: result.output, as: UTF8.self).split(whereSeparator: \.isWhitespace)
      .sorted()
    #expect(offered.joined(separator: " ") == expected)
  }

  @Test func `fish tells a verb from the command of the same name`() {
    let script = Self.tool.completions(for: .fish, named: ["LOAF": .words(["rye"])])
    let seen = "__fish_seen_subcommand_from"
    #expect(script.contains("-n '\(seen) shelf; and \(seen) sell' -l cheap"))
    #expect(script.contains("-n '\(seen) sell; and not \(seen) shelf' -a 'rye'"))
  }
}

extension OptionSpec {
  fileprivate static let from: OptionSpec = .init("from", .one("DIR"), help: "the wood")
  fileprivate static let stale: OptionSpec = .init("stale", help: "old", isHidden: true)
}
