import Diagnostics
import SystemdUnits
import UnitGraphs

/// EN024
enum VariablesInWords {
  static let rule = Rule(
    "EN024", "variable-inside-word", .warning,
    finds: "`$NAME` without braces as a part of an argument.",
    why:
      "systemd expands `$NAME` only as a whole word. The program gets the text itself, or no argument at all.",
    example: "[Service]\nEnvironment=PORT=80\nExecStart=/bin/serverd --port=$PORT",
    instead: "[Service]\nEnvironment=PORT=80\nExecStart=/bin/serverd --port=${PORT}",
    ignoreWhen: "The program expands variables itself.")

  static let unitRule = UnitRule(
    rule,
    .command { item, report in
      guard item.setting.setting.value.utf8.contains(UInt8(ascii: "$")), !item.command.expandsNoVariables,
        !item.command.runsInShell, item.program != "ssh", !item.hasArgument("-c"), item.script == nil
      else { return }
      // Few commands need it, and it takes reading the whole unit.
      lazy var known = UnitEnvironment(item.unit, item.setting.context.settings.files).names.union([
        "HOME", "USER",
      ])
      // Quotes often keep a variable for the program.
      for word in item.arguments.prefix(LintChecks.maximum)
      where !item.written(word).contains(where: "'\"".contains) {
        let names = word.text.replacing("$$", with: "").split(
          separator: "$", omittingEmptySubsequences: false
        )
        .dropFirst().map { String($0.prefix { $0.isLetter || $0.isNumber || $0 == "_" }) }
        guard let name = names.first(where: { VariableReference.isName($0.utf8) }), word.text != "$" + name
        else { continue }
        let mayBeInFile = item.unit.has(.environmentFile) && !name.contains(where: \.isLowercase)
        guard known.contains(name) || mayBeInFile else { continue }
        report.add(
          item.at(
            word, rule, "systemd does not expand $\(name) inside a word", help: "write ${\(name)}"))
        return
      }
    })
}
