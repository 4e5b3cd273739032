import Diagnostics
import SystemdUnits
import UnitGraphs

/// EX005, EX019, EX021
enum ShellSyntax {
  static let rules = [unitRule, semicolonRule, globRule]

  static let rule = Rule(
    "EX005", "shell-syntax", .warning,
    finds: "A redirection, pipe, `&&`, `$(…)` or `~` in a command line that is not run by a shell.",
    why: "The program receives these characters as arguments.",
    example: "[Service]\nType=oneshot\nExecStart=/bin/dmesg > /run/dmesg.txt",
    instead: "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'dmesg > /run/dmesg.txt'",
    ignoreWhen: "The program interprets them itself. Quote them to make that clear.")

  static let semicolon = Rule(
    "EX019", "semicolon-without-blank", .warning,
    finds: "A `;` attached to an argument.",
    why: "Only a `;` with spaces around it separates commands. This one becomes part of the argument.",
    example: "[Service]\nType=oneshot\nExecStart=/bin/mkdir /srv/a; /bin/true",
    instead: "[Service]\nType=oneshot\nExecStart=/bin/mkdir /srv/a ; /bin/true")

  static let glob = Rule(
    "EX021", "glob-in-arguments", .warning,
    finds: "A `*` in a path passed to a program that takes only names of files, such as rm or tar.",
    why: "systemd does not expand it, so the program looks for a file with an asterisk in its name.",
    example: "[Service]\nType=oneshot\nExecStart=/bin/rm -f /srv/cache/*.tmp",
    instead: "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'rm -f /srv/cache/*.tmp'",
    ignoreWhen: "The program expands patterns itself.")

  static let unitRule = UnitRule(
    rule, traits: [.restsOnKeptWords],
    .command { item, report in
      // `_ssh` is in a masked tag of a template, such as {{ ssh_path }}.
      guard !item.command.runsInShell, !passesToShell.contains(item.program), !item.program.contains("_ssh"),
        let word = item.arguments.first(where: {
          !$0.isQuoted && isSyntax($0.text) && !($0.text.hasPrefix("~") && expandsHome.contains(item.program))
        })
      else { return }
      let rest = item.arguments.drop { $0.range != word.range }.map(\.text)
      let onlyForgives = rest == ["||", "true"] || rest == ["||", ":"]
      report.add(
        item.at(
          word, rule,
          substitutes(word.text)
            ? "systemd does not run the command in $(…): no shell runs this line"
            : "'\(item.written(word))' is passed to the program as is: no shell runs this line",
          help: onlyForgives
            ? "to ignore a failure, put - before the program instead"
            : "run the line with /bin/sh -c '…', or quote the word if you mean it literally"))
    })

  static let semicolonRule = UnitRule(
    semicolon,
    .command { item, report in
      for (word, next) in zip(item.arguments, item.arguments.dropFirst())
      where !word.isQuoted && word.text.utf8.count > 1 && word.text.utf8.last == UInt8(ascii: ";") {
        guard next.text.utf8.first == UInt8(ascii: "/") else { continue }
        let end = word.range.upperBound
        report.add(
          item.at(
            word, semicolon, "the ';' becomes part of the argument", help: "put a space before it",
            fix: item.setting.replacing(end - 1..<end, by: " ;", .unsafe)))
      }
    })

  static let globRule = UnitRule(
    glob, traits: [.restsOnKeptWords],
    .command { item, report in
      // After its paths, find takes patterns.
      let paths =
        item.program == "find" ? item.arguments.prefix { !$0.text.hasPrefix("-") } : item.arguments[...]
      guard readsFiles.contains(item.program),
        let word = paths.first(where: {
          !$0.isQuoted && $0.text.utf8.contains(UInt8(ascii: "*")) && $0.text.utf8.contains(UInt8(ascii: "/"))
            && !$0.text.hasPrefix("-")
        })
      else { return }
      report.add(
        item.at(
          word, glob, "systemd does not expand '\(item.written(word))'",
          help: "run the line with /bin/sh -c '…'"))
    })

  /// Programs that join their arguments and run them in a shell.
  private static let passesToShell: Set<Substring> = ["autossh", "parallel", "ssh", "watch"]

  /// Programs that take `~/` for a home directory themselves.
  private static let expandsHome: Set<Substring> = ["scp", "sftp", "sshfs"]

  /// Programs that take paths as they are.
  private static let readsFiles: Set<Substring> = [
    "rm", "cp", "mv", "ls", "cat", "chmod", "chown", "chgrp", "touch", "gzip", "ln", "mkdir", "rmdir",
    "test", "find", "stat", "du", "install", "shred", "truncate", "setfacl", "restorecon",
  ]

  /// `$$(` says that the characters are meant.
  private static func substitutes(_ word: String) -> Bool { word.contains("$(") && !word.contains("$$(") }

  private static func isSyntax(_ word: String) -> Bool {
    guard let first = word.utf8.first else { return false }
    if substitutes(word) { return true }
    switch first {
    case UInt8(ascii: "|"), UInt8(ascii: "&"), UInt8(ascii: ">"), UInt8(ascii: "<"): return isOperator(word)
    case UInt8(ascii: "1"), UInt8(ascii: "2"):
      return word.hasPrefix("2>") || word.hasPrefix("1>")
    case UInt8(ascii: "~"): return word.hasPrefix("~/")
    case UInt8(ascii: "`"): return true
    default:
      return word.contains("=`")
    }
  }

  private static func isOperator(_ word: String) -> Bool {
    if ["|", "||", "&&", "&", "<", "<<", ">", ">>", "&>"].contains(word) { return true }
    return word.hasPrefix(">/") || word.hasPrefix(">>/") || word.hasPrefix("</") || word.hasPrefix("&>")
  }
}
