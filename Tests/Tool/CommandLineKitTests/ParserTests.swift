import CommandLineKit
import SeededRandom
import Testing

@Suite struct ParserTests {
  private func run(_ words: String...) throws -> ParsedArguments {
    guard case .run(let arguments) = sample.parse(words) else {
      Issue.record("not run: \(sample.parse(words))")
      throw Unexpected()
    }
    return arguments
  }

  private struct Unexpected: Error {}

  @Test func `options and operands come in any order`() throws {
    let arguments = try run(
      "-q", "--format", "json", "bake", "rye", "-o", "big", "--skip=a", "spelt", "--skip", "b", "-")
    #expect(arguments.verb == "bake")
    #expect(arguments.operands == ["rye", "spelt", "-"])
    #expect(arguments.contains(.quiet))
    #expect(!arguments.contains(.all))
    #expect(arguments.value(of: .oven) == "big")
    #expect(arguments.value(of: .format) == "json")
    #expect(arguments.values(of: .skip) == ["a", "b"])
  }

  @Test func `defaults, last values and unknown names`() throws {
    let arguments = try run("bake", "--format=json", "--format=text", "--oven=", "-aq")
    #expect(arguments.value(of: .format) == "text")
    #expect(arguments.value(of: .oven) == "")
    #expect(arguments.contains(.all) && arguments.contains(.quiet))
    #expect(try run("bake").value(of: .oven) == "oven")
    #expect(try run("bake").values(of: .oven) == ["oven"])
    #expect(try !run("bake").contains(.oven))
    #expect(try run("bake").givenValue(of: .oven) == nil)
    #expect(try run("bake", "-o", "big").value(of: .oven.withHelp("another text")) == "big")
    #expect(try run("bake").values(of: .skip) == [])
    #expect(arguments.value(of: OptionSpec("undeclared", help: "no command has it")) == nil)
  }

  @Test func `two dashes end the options, and values may look like options`() throws {
    #expect(try run("bake", "a", "--", "-x", "--all", "--").operands == ["a", "-x", "--all", "--"])
    #expect(try run("bake", "-o-a", "--skip", "--all").values(of: .skip) == ["--all"])
    #expect(try run("bake", "-oé", "ü").value(of: .oven) == "é")
    #expect(try run("--", "bake").verb == "bake")
    #expect(try run("bake", "", "x").operands == ["", "x"])
  }

  static let failures: [(words: [String], text: String)] = [
    (
      ["bkae"],
      "baker: no command `bkae`\n  help: did you mean `baker bake`?\n  help: run `baker --help` for usage\n"
    ),
    (["xyzzy"], "baker: no command `xyzzy`\n  help: run `baker --help` for usage\n"),
    (["ba"], "baker: no command `ba`\n  help: run `baker --help` for usage\n"),
    (
      ["help", "batte"],
      "baker: no command `batte`\n  help: did you mean `baker batter`?\n  help: run `baker --help` for usage\n"
    ),
    (
      ["bake", "--ovne", "x"],
      "baker bake: no option `--ovne`\n  help: did you mean `--oven`?\n  help: run `baker bake --help` for usage\n"
    ),
    (
      ["bake", "--ove=x"],
      "baker bake: options cannot be abbreviated: `--ove`\n  help: write `--oven`\n  help: run `baker bake --help` for usage\n"
    ),
    (
      ["bake", "--ove"],
      "baker bake: options cannot be abbreviated: `--ove`\n  help: write `--oven`\n  help: run `baker bake --help` for usage\n"
    ),
    (
      ["bake", "--al=x"],
      "baker bake: options cannot be abbreviated: `--al`\n  help: write `--all`\n  help: run `baker bake --help` for usage\n"
    ),
    (["bake", "--"], ""),
    (["bake", "-zq"], "baker bake: no option `-z`\n  help: run `baker bake --help` for usage\n"),
    (["bake", "-qé"], "baker bake: no option `-qé`\n  help: run `baker bake --help` for usage\n"),
    (
      ["bake", "--all=yes"],
      "baker bake: option `--all` takes no value\n  help: run `baker bake --help` for usage\n"
    ),
    (
      ["bake", "x", "--oven"],
      "baker bake: option `--oven` needs a value\n  help: write `--oven DIR`\n  help: run `baker bake --help` for usage\n"
    ),
    (
      ["bake", "-o"],
      "baker bake: option `--oven` needs a value\n  help: write `--oven DIR`\n  help: run `baker bake --help` for usage\n"
    ),
    (
      ["bake", "--format", "jsno"],
      "baker bake: option `--format` cannot be `jsno`\n  help: did you mean `json`? Use one of text, json\n  help: run `baker bake --help` for usage\n"
    ),
    (
      ["--format", "xml", "bake"],
      "baker: option `--format` cannot be `xml`\n  help: use one of text, json\n  help: run `baker --help` for usage\n"
    ),
    (
      ["--all", "bake"],
      "baker: option `--all` must come after the command\n  help: write `baker bake --all`\n  help: run `baker --help` for usage\n"
    ),
    (
      ["-a", "bake"],
      "baker: option `-a` must come after the command\n  help: write `baker bake -a`\n  help: run `baker --help` for usage\n"
    ),
    (
      ["batter"],
      "baker batter: FILE is missing\n  help: usage: baker batter [OPTION]... FILE [SPEED]\n  help: run `baker batter --help` for usage\n"
    ),
    (
      ["sell"],
      "baker sell: LOAF is missing\n  help: usage: baker sell [OPTION]... LOAF...\n  help: run `baker sell --help` for usage\n"
    ),
    (
      ["batter", "a", "slow", "c"],
      "baker batter: unexpected operand `c`\n  help: usage: baker batter [OPTION]... FILE [SPEED]\n  help: run `baker batter --help` for usage\n"
    ),
    (
      ["batter", "a", "fats"],
      "baker batter: SPEED cannot be `fats`\n  help: did you mean `fast`? Use one of slow, fast\n  help: run `baker batter --help` for usage\n"
    ),
  ]

  @Test(arguments: failures) func `says what is wrong and what to write`(words: [String], text: String) {
    switch sample.parse(words) {
    case .failure(let said): #expect(said == text)
    default: #expect(text.isEmpty)
    }
  }

  @Test func `help and version win over mistakes behind them`() {
    for words in [["--help"], ["-h", "bake"], ["help"]] {
      guard case .help(let text) = sample.parse(words) else {
        Issue.record("no help for \(words)")
        continue
      }
      #expect(text.hasPrefix("baker: bake bread by recipe\n"))
    }
    for words in [["bake", "--help", "--wrong"], ["help", "bake"], ["--quiet", "bake", "x", "-h"]] {
      guard case .help(let text) = sample.parse(words) else {
        Issue.record("no help for \(words)")
        continue
      }
      #expect(text.hasPrefix("baker bake: bake loaves\n"))
    }
    for words in [["--version"], ["bake", "--version"]] {
      guard case .version("baker 1.2.3\n") = sample.parse(words) else {
        Issue.record("no version for \(words)")
        continue
      }
    }
  }

  @Test func `a bare call says where to start`() {
    guard case .failure(let text) = sample.parse([]) else {
      Issue.record("bare call runs")
      return
    }
    #expect(
      text == """
        baker: bake bread by recipe

        Usage:
          baker COMMAND [OPTION]... [OPERAND]...

        Examples:
          baker bake rye --oven big
              bake one loaf in the big oven
          baker batter rye.txt fast
              stir fast
          baker sell rye
              sell one loaf

        Run `baker --help` for a list of commands.

        """)
  }

  @Test func `many threads may parse at once`() async {
    await withTaskGroup(of: Bool.self) { group in
      for index in 0..<200 {
        group.addTask {
          guard
            case .run(let arguments) = sample.parse(["bake", "-q", "a\(index)", "--oven", "o\(index)", "b"])
          else {
            return false
          }
          return arguments.operands == ["a\(index)", "b"] && arguments.value(of: .oven) == "o\(index)"
        }
      }
      for await isRight in group { #expect(isRight) }
    }
  }

  @Test func `random words never break the parser`() {
    let seed = SeededGenerator.seed
    var random = SeededGenerator(seed: seed)
    let pieces = [
      "bake", "-", "--", "--oven", "--oven=", "--all", "-o", "-ao", "--fo", "é", "😀", "-é", "", "=", "--=",
      "x", "-h=", ":", "?", "+",
    ]
    for _ in 0..<3000 {
      let words = (0..<Int.random(in: 0..<6, using: &random)).map { _ in
        (0..<Int.random(in: 1..<3, using: &random)).compactMap { _ in pieces.randomElement(using: &random) }
          .joined()
      }
      switch sample.parse(words) {
      case .run(let arguments):
        #expect(arguments.verb == "bake" || arguments.verb == "sell", "seed \(seed) \(words)")
      case .help(let text), .version(let text), .failure(let text):
        #expect(text.hasPrefix("baker"), "seed \(seed) \(words)")
      }
    }
  }
}

@Suite struct TableFaultTests {
  @Test func `a sound table has no faults`() {
    #expect(sample.tableFaults == [])
  }

  @Test func `every fault is found`() {
    let bad = ToolSpec(
      name: "t", version: "1", summary: "s",
      commands: [
        CommandSpec(
          "a", summary: "",
          operands: [OperandSpec("X", .any, help: "x."), OperandSpec("Y", .one, help: "y")],
          options: [
            OptionSpec("one", short: "q", help: "1"), OptionSpec("one", short: "é", help: "2"),
            OptionSpec("B", help: ""),
            OptionSpec("pick", .choice(["p"]), defaultValue: "r", help: "p"),
          ], examples: []),
        CommandSpec("a", summary: "s", examples: [.init("x y", "z")]),
      ], common: [OptionSpec("quiet", short: "q", help: "q")], exitStatus: [.init(1, "a"), .init(1, "b")])
    #expect(
      bad.tableFaults == [
        "duplicate command a",
        "summary of t a has no text", "t a has no example",
        "operand X of a is not one line without full stop",
        "operand X of a leaves Y open", "option -é of t a is badly named", "option --B of t a has no text",
        "option --B of t a is badly named", "option --pick of t a leaves no choice",
        "the default of --pick in t a is not one of its choices", "duplicate option --one in t a",
        "duplicate option -q in t a",
        "example `x y` of t a does not call t", "duplicate exit status 1",
      ])
  }
}
