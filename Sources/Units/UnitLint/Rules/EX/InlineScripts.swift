import Diagnostics
import SystemdUnits
import UnitGraphs

/// EX056, EX057: scripts that are written into a command.
enum InlineScripts {
  static let rules = [asFileRule, suicideRule]

  static let asFile = Rule(
    "EX056", "script-without-option", .warning,
    finds: "A shell that gets a command line without -c.",
    why: "The shell looks for a file with the whole line as its name, and fails.",
    example: "[Service]\nType=oneshot\nExecStart=/bin/sh 'gzip -9 /srv/dump'",
    instead: "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'gzip -9 /srv/dump'")

  static let suicide = Rule(
    "EX057", "script-kills-itself", .warning,
    finds: "pkill -f in the script of sh -c, followed by further commands.",
    why: """
      -f searches whole command lines, and the shell's contains the pattern. pkill kills the shell too, so the \
      rest of the script does not run and the command fails.
      """,
    example: "[Service]\nExecStartPre=/bin/sh -c 'pkill -f worker.py || true'\nExecStart=/bin/serverd",
    instead: "[Service]\nExecStartPre=/bin/sh -c 'pkill -f \"[w]orker.py\" || true'\nExecStart=/bin/serverd")

  static let asFileRule = UnitRule(
    asFile, traits: [.restsOnKeptWords],
    .command { item, report in
      guard CommandCase.shells.contains(item.program), let word = item.arguments.first, word.isQuoted,
        !word.text.hasPrefix("-"), isCommandLine(word.text)
      else { return }
      let start = word.range.lowerBound
      report.add(
        item.at(
          word, asFile, "\(item.program) takes this text for the name of a file", help: "put -c before it",
          fix: item.setting.replacing(start..<start, by: "-c ", .unsafe)))
    })

  static let suicideRule = UnitRule(
    suicide, traits: [.restsOnKeptWords],
    .command { item, report in
      guard let script = item.script?.word, script.text.contains("pkill"), !script.text.contains("trap ")
      else { return }
      let commands = script.text.replacing("&&", with: ";").replacing("||", with: ";").split(separator: ";")
      // The shell replaces itself with its last command.
      let killsShell = commands.filter { !$0.allSatisfy(\.isWhitespace) }.dropLast().contains { command in
        let words = command.split(separator: " ").filter { !$0.contains(">") }.map(String.init)
        let options = words.dropFirst().prefix { $0.hasPrefix("-") }
        let pattern = words.dropFirst(1 + options.count).joined()
        return words.first?.lastPathPart == "pkill" && options.contains("-f")
          && options.allSatisfy(["-f", "-9", "-15", "-KILL", "-TERM"].contains)
          && !pattern.isEmpty && !pattern.contains { "^$[\\(+?".contains($0) }
      }
      guard killsShell else { return }
      report.add(
        item.at(
          script, suicide, "pkill -f also kills this shell, so the rest of the script does not run",
          help: "run pkill as a command of its own, with - before it"))
    })

  /// Whether a text has more than the spaces that a file's name may have.
  private static func isCommandLine(_ text: String) -> Bool {
    let marks = [" -", " /", " %", " $", ".sh ", "; ", " &", " |"]
    return marks.contains(where: text.replacing(" - ", with: " ").replacing(" & ", with: " ").contains)
  }
}
