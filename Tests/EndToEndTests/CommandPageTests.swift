import Host
import Repository
import Testing

@testable import CommandLineKit
@testable import ImagegenCommands

/// docs/reference/commands.md: the table behind `--help`.
@Suite struct CommandPageTests {
  private let tool = Tool.spec.shown

  /// Options and placeholders become code, so that Markdown leaves them alone.
  private func prose(_ text: String) -> String {
    text.split(separator: "`", omittingEmptySubsequences: false).enumerated().map { index, part in
      guard index.isMultiple(of: 2) else { return String(part) }
      return part.split(separator: " ", omittingEmptySubsequences: false).map { word in
        let core = word.dropLast(word.reversed().prefix { ",.;:)".contains($0) }.count)
        return core.hasPrefix("--") || core.contains { "$*~<".contains($0) }
          ? "`\(core)`" + word.dropFirst(core.count) : String(word)
      }.joined(separator: " ")
    }.joined(separator: "`")
  }

  private func sentence(_ text: String) -> String {
    prose(text.prefix(1).uppercased() + text.dropFirst()) + "."
  }

  private func table(_ heading: String, _ rows: [(term: String, meaning: String)]) -> [String] {
    guard !rows.isEmpty else { return [] }
    let lines = rows.map {
      "| `\($0.term.replacing("|", with: "` or `"))` | \(prose($0.meaning).replacing("|", with: "\\|")) |"
    }
    return [(["| \(heading) | meaning |", "|---|---|"] + lines).joined(separator: "\n")]
  }

  private func rows(_ options: [OptionSpec]) -> [(term: String, meaning: String)] {
    options.map { (HelpText.term(of: $0), HelpText.help(of: $0)) }
  }

  private func paragraphs(of command: CommandSpec) -> [String] {
    let common = (command.common ?? []).map { option in
      "`--\(option.long)`" + (option.long == "format" ? " (\(option.choices.joined(separator: ", ")))" : "")
    }
    var paragraphs = [
      "### \(command.name)", sentence(command.summary),
      "```text\n" + HelpText.usages(of: command, in: tool).joined(separator: "\n") + "\n```",
    ]
    if !command.discussion.isEmpty { paragraphs.append(prose(command.discussion)) }
    paragraphs.append("```sh\n" + command.examples.map { "# \($0.what)\n\($0.command)\n" }.joined() + "```")
    paragraphs += table(
      "argument", command.operands.map { ($0.name, HelpText.help(of: $0)) } + rows(command.options))
    if !common.isEmpty {
      paragraphs.append(
        "It reads these [common options](#common-options): \(common.joined(separator: ", ")).")
    }
    return paragraphs
  }

  private var page: String {
    var paragraphs = [
      "# Commands",
      """
      This page has every command with its options, as `imagegen COMMAND --help` prints them. A few options that messages offer
      are left out; with `IMAGEGEN_HELP=all` in the environment, the help lists them too.
      """, "<!-- Generated from the table of commands by CommandPageTests. -->",
    ]
    for (index, command) in tool.commands.enumerated() {
      if index == 0 || tool.commands[index - 1].heading != command.heading {
        paragraphs.append("## " + command.heading)
      }
      paragraphs += ([command] + command.qualifiedSubcommands).flatMap(self.paragraphs)
    }
    paragraphs += [
      "## Common options",
      "Every command accepts these options, so a script can pass them to all of its commands.",
    ]
    paragraphs += table(
      "option",
      rows(
        tool.common.map { option in
          option.long == "format"
            ? OptionSpec("format", .one("FORMAT"), defaultValue: "text", help: option.help) : option
        } + ToolSpec.standardOptions))
    paragraphs += ["## Exit statuses"] + table("status", tool.exitStatus.map { ("\($0.status)", $0.meaning) })
    return paragraphs.joined(separator: "\n\n") + "\n"
  }

  @Test func `the page is current`() throws {
    let path = Repository.root + "/docs/reference/commands.md"
    let isCurrent = (try? HostFile.read(path, limit: 1 << 20)) == Array(page.utf8)
    if !isCurrent, HostEnvironment.value("IMAGEGEN_RECORD") != nil {
      try HostFile.write(Array(page.utf8), to: path, mode: 0o644)
    }
    #expect(isCurrent, "docs/reference/commands.md differs: IMAGEGEN_RECORD=1 writes it anew")
  }
}
