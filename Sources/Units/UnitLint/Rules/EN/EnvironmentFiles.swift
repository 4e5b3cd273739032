import Diagnostics
import SystemdUnits
import UnitGraphs

/// EN008, EN009, EN011, EN015, EN022: files of EnvironmentFile=.
enum EnvironmentFiles {
  static let rules = [ignoredRule, overriddenRule, commentRule, severalRule, expansionRule]

  static let ignored = Rule(
    "EN008", "ignored-line-in-environment-file", .warning,
    finds: """
      An invalid line in an environment file, such as export NAME=… or a name with dots, or one that belongs to the \
      value above: after a quote that is not closed, or after a `\\` at the end of a line.
      """,
    why: "systemd does not read the file with a shell, and sets no such variable.",
    example: "[Service]\nEnvironmentFile=/etc/app/export.env\nExecStart=/bin/true",
    instead: "[Service]\nEnvironmentFile=/etc/app/known.env\nExecStart=/bin/true")

  static let overridden = Rule(
    "EN009", "environment-overridden-by-file", .note,
    finds: "An Environment= variable that an environment file sets to a different value.",
    why: "The value in the file always wins, whatever the order of the lines.",
    example: "[Service]\nEnvironmentFile=/etc/app/known.env\nEnvironment=PORT=80\nExecStart=/bin/true",
    instead: "[Service]\nEnvironmentFile=/etc/app/known.env\nExecStart=/bin/true",
    ignoreWhen: "Environment= sets a default that the file may override.")

  static let comment = Rule(
    "EN011", "comment-behind-value-in-file", .warning,
    finds: "A `#` after a value in an environment file.",
    why: "Only whole lines can be comments there, so the text becomes part of the value.",
    example: "[Service]\nEnvironmentFile=/etc/app/comment.env\nExecStart=/bin/true",
    instead: "[Service]\nEnvironmentFile=/etc/app/known.env\nExecStart=/bin/true")

  static let several = Rule(
    "EN015", "several-environment-files", .warning,
    finds: "Two paths in one EnvironmentFile=.",
    why: "EnvironmentFile= takes one path, so systemd looks for a file with a space in its name.",
    example: "[Service]\nEnvironmentFile=-/etc/a.env -/etc/b.env\nExecStart=/bin/true",
    instead: "[Service]\nEnvironmentFile=-/etc/a.env\nEnvironmentFile=-/etc/b.env\nExecStart=/bin/true")

  static let expansion = Rule(
    "EN022", "expansion-in-environment-file", .warning,
    finds: "`$NAME`, `$(…)` or `~/` in a value of an environment file.",
    why: "systemd does not expand it: the program gets the literal text.",
    example: "[Service]\nEnvironmentFile=/etc/app/expansion.env\nExecStart=/bin/true",
    instead: "[Service]\nEnvironmentFile=/etc/app/known.env\nExecStart=/bin/true",
    ignoreWhen: "A shell also reads the file, or the program expands the value itself.")

  static let ignoredRule = UnitRule(
    ignored,
    .settings(of: [.environmentFile]) { item, report in
      guard let file = EnvironmentText(item) else { return }
      for line in file.lines where !VariableReference.isName(line.name.utf8) {
        report.add(
          item.atValue(
            ignored,
            "systemd ignores line \(line.number) of \(file.path): '\(line.name)' is not a valid name",
            help: line.name.hasPrefix("export ") ? "remove export" : "write NAME=value"))
        return
      }
      if let number = file.stray {
        report.add(
          item.atValue(
            ignored, "line \(number) of \(file.path) has no '='",
            help: "write NAME=value, or turn it into a comment"))
      } else if let line = file.lines.first(where: { $0.isOpen }) {
        report.add(
          item.atValue(
            ignored, "the quote in line \(line.number) of \(file.path) is never closed",
            help: "close it: the rest of the file is part of \(line.name)"))
      } else if let line = file.lines.first(where: { $0.swallowed != nil }), let swallowed = line.swallowed {
        report.add(
          item.atValue(
            ignored, "line \(swallowed) of \(file.path) is part of the value of \(line.name)",
            help: line.isQuoted
              ? "close the quote of \(line.name) in its own line"
              : "remove the \\ at the end of line \(swallowed - 1)"))
      }
    })

  static let overriddenRule = UnitRule(
    overridden,
    .units(having: [.environmentFile]) { item, report in
      guard item.unit.has(.environment) else { return }
      var inFiles: [Substring: (value: String, path: String)] = [:]
      for value in item.unit.values(.environmentFile).prefix(LintChecks.maximum) {
        guard let file = EnvironmentText(value, item.context.settings.files) else { continue }
        for line in file.lines { inFiles[line.name] = (line.value, file.path) }
      }
      guard !inFiles.isEmpty else { return }
      for index in item.unit.indices(of: .environment) {
        for (word, name, value) in AssignedValues.assignments(item.unit.settings[index].value) {
          guard let file = inFiles[name], file.value != value else { continue }
          let one = SettingCase(owner: item, index: index, setting: item.unit.settings[index])
          report.add(
            one.atValue(
              overridden, "\(file.path) sets \(name) to a different value, which takes precedence",
              word.range,
              help: "remove one of the two"))
        }
      }
    })

  static let commentRule = UnitRule(
    comment,
    .settings(of: [.environmentFile]) { item, report in
      guard let file = EnvironmentText(item) else { return }
      guard let line = file.lines.first(where: { !$0.isQuoted && $0.value.contains(" # ") }) else { return }
      report.add(
        item.atValue(
          comment, "the text after # in line \(line.number) of \(file.path) becomes part of \(line.name)",
          help: "move the comment to its own line"))
    })

  static let severalRule = UnitRule(
    several,
    .settings(of: [.environmentFile]) { item, report in
      guard item.setting.value.contains(" /") || item.setting.value.contains(" -/") else { return }
      report.add(
        item.atValue(
          several, "EnvironmentFile= takes a single path",
          help: "use a separate EnvironmentFile= line for each file"))
    })

  static let expansionRule = UnitRule(
    expansion,
    .settings(of: [.environmentFile]) { item, report in
      guard let file = EnvironmentText(item),
        let line = file.lines.first(where: {
          !$0.isSingleQuoted && VariableReference.seemsToExpectExpansion($0.source[...])
        })
      else { return }
      report.add(
        item.atValue(
          expansion, "systemd does not expand the value in line \(line.number) of \(file.path)",
          help: "write the value itself"))
    })
}
