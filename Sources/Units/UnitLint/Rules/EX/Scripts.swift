import Diagnostics
import SystemdUnits
import UnitGraphs

/// EX017, EX027, EX028, EX029, EX046: scripts and their interpreters.
enum Scripts {
  static let rules = [variableRule, wordsRule, backgroundRule, relativeRule, pipelineRule]

  static let variable = Rule(
    "EX017", "variable-of-the-script", .warning,
    finds: "`${NAME}` in an inline script that sets NAME itself.",
    why:
      "systemd replaces it with an empty string before the shell runs, so the script's own variable is lost.",
    example: "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'for i in a b; do mkdir /srv/${i}; done'",
    instead: "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'for i in a b; do mkdir /srv/$${i}; done'")

  static let words = Rule(
    "EX027", "script-in-several-words", .warning,
    finds: "sh -c with a script that is not quoted as a whole.",
    why: "The shell runs only the first word as the script; the other words become its parameters.",
    example: "[Service]\nType=oneshot\nExecStart=/bin/sh -c echo hello",
    instead: "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'echo hello'")

  static let background = Rule(
    "EX028", "script-in-background", .warning,
    finds: "A main process sh -c whose script ends with `&`.",
    why: "The shell exits at once, and systemd kills the background process.",
    example: "[Service]\nExecStart=/bin/sh -c '/bin/serverd &'",
    instead: "[Service]\nExecStart=/bin/serverd")

  static let relative = Rule(
    "EX029", "relative-script", .warning,
    finds: "An interpreter started with a relative script path, in a service without WorkingDirectory=.",
    why: "Services run in / by default, and the script is not there.",
    example: "[Service]\nExecStart=/usr/bin/python3 app.py",
    instead: "[Service]\nWorkingDirectory=/srv/app\nExecStart=/usr/bin/python3 app.py")

  static let pipeline = Rule(
    "EX046", "pipeline-as-main-process", .warning,
    finds: "A main process sh -c whose script ends with a pipe to tee, logger, grep or a similar program.",
    why: """
      The exit status is that of the last program. systemd does not notice when the first one fails, and \
      does not restart the service.
      """,
    example: "[Service]\nExecStart=/bin/sh -c '/bin/serverd | tee /var/log/app.log'",
    instead: "[Service]\nExecStart=/bin/serverd\nStandardOutput=append:/var/log/app.log",
    ignoreWhen: "Only the last program's result matters.")

  static let variableRule = UnitRule(
    variable,
    .command { item, report in
      guard !item.command.expandsNoVariables, let (_, script) = item.script else { return }
      for reference in VariableReference.all(in: script.text) where isLost(reference, in: script.text) {
        let name = reference.name
        let raw = Array(item.setting.setting.value.utf8)[script.range]
        let edits = raw.ranges(of: "${\(name)}".utf8).compactMap { range -> Fix.Edit? in
          guard raw.startIndex == range.lowerBound || raw[range.lowerBound - 1] != UInt8(ascii: "$") else {
            return nil
          }
          return item.setting.fragment.span(item.setting.setting, range.lowerBound..<range.lowerBound + 1).map
          {
            Fix.Edit($0, "$$")
          }
        }
        report.add(
          item.at(
            script, variable, "systemd replaces ${\(name)} before the script sets it",
            help: "write $${\(name)}",
            fix: item.setting.fragment.source == nil || edits.isEmpty ? nil : Fix(.unsafe, edits)))
        return
      }
    })

  /// Whether systemd replaces a variable that the script means to set itself.
  static func isLost(_ reference: VariableReference, in script: String) -> Bool {
    reference.isBraced && sets(reference.name, script) && !onlyExtends(reference.name, script)
  }

  static let wordsRule = UnitRule(
    words,
    .command { item, report in
      guard let (index, script) = item.script, !script.isQuoted, index + 1 < item.arguments.count,
        script.text.utf8.first != UInt8(ascii: "$"), let last = item.arguments.last
      else { return }
      let range = script.range.lowerBound..<last.range.upperBound
      let text = String(decoding: Array(item.setting.setting.value.utf8)[range], as: UTF8.self)
      let isPlain = !text.utf8.contains { [0x27, 0x22, 0x5c].contains($0) }
      report.add(
        item.setting.atValue(
          words, "the shell runs only '\(script.text)'; the other words become its parameters", range,
          help: "quote the whole script",
          fix: isPlain ? item.setting.replacing(range, by: "'" + text + "'", .unsafe) : nil))
    })

  static let backgroundRule = UnitRule(
    background, traits: [.misses(.type)],
    .command { item, report in
      guard item.isMain, ServiceTypes.isForeground(item.unit), !item.unit.flag(.remainAfterExit, false),
        let (_, script) = item.script
      else { return }
      let end = script.text.utf8.reversed().drop { $0 == 0x20 || $0 == 0x09 || $0 == 0x0a }
      guard end.first == UInt8(ascii: "&"), end.dropFirst().first != UInt8(ascii: "&") else { return }
      report.add(
        item.at(
          script, background, "the shell exits at once, and systemd kills the program",
          help: "remove the &: systemd already runs the service in the background"))
    })

  static let relativeRule = UnitRule(
    relative, traits: [.misses(.workingDirectory)],
    .command { item, report in
      guard item.unit.value(.workingDirectory) == nil, !item.unit.has(.rootDirectory),
        !item.unit.has(.rootImage),
        isInterpreter(item.program), item.script == nil
      else { return }
      var isPath = item.program != "java"
      for word in item.arguments {
        if word.text.utf8.first == UInt8(ascii: "-") {
          if ["-m", "-c", "-e", "-r", "--eval", "--require", "-W", "-X"].contains(word.text) { return }
          if word.text == "-jar" { isPath = true }
          continue
        }
        guard isPath, isRelative(word.text), isScript(word.text) else { return }
        report.add(
          item.at(
            word, relative, "'\(word.text)' is looked up in /",
            help: "set WorkingDirectory=, or write the absolute path"))
        return
      }
    })

  static let pipelineRule = UnitRule(
    pipeline, traits: [.restsOnKeptWords],
    .command { item, report in
      guard item.isMain, let (_, script) = item.script, !script.text.contains("pipefail"),
        let bar = script.text.utf8.lastIndex(of: UInt8(ascii: "|"))
      else { return }
      let last = script.text[script.text.utf8.index(after: bar)...].split { $0 == " " }.first ?? ""
      let sinks: Set<Substring> = [
        "tee", "logger", "grep", "systemd-cat", "multilog", "rotatelogs", "cronolog",
      ]
      guard sinks.contains(String(last).lastPathPart), !script.text[..<bar].hasSuffix("|"),
        // The pipe is in a substitution, or other commands follow.
        !script.text[bar...].utf8.contains(where: ")`;".utf8.contains)
      else { return }
      report.add(
        item.at(
          script, pipeline, "the service only fails if \(last) does",
          help: "log to the journal with StandardOutput=, or set -o pipefail in bash"))
    })

  /// Whether a script sets a variable: an assignment, a loop, read.
  private static func sets(_ name: String, _ script: String) -> Bool {
    let keywords: Set<Substring> = [
      "{", "declare", "do", "else", "export", "if", "local", "readonly", "then",
    ]
    for command in script.split(whereSeparator: { ";\n(&|".contains($0) }) {
      // After the program, `name=` is an argument.
      let start = command.split(separator: " ").prefix { keywords.contains($0) || $0.contains("=") }
      if start.contains(where: { $0.hasPrefix(name + "=") }) { return true }
    }
    return script.contains("for \(name) in") || script.contains("for \(name);")
      || script.contains("read \(name)")
      || script.contains("read -r \(name)")
  }

  /// Whether a script reads a variable only to set it, as in `PATH=/opt/bin:${PATH}`: the service's value is meant there.
  private static func onlyExtends(_ name: String, _ script: String) -> Bool {
    script.split { " ;\n".contains($0) }.allSatisfy { !$0.contains("${\(name)}") || $0.hasPrefix(name + "=") }
      && script.ranges(of: name + "=").count == 1
  }

  private static func isInterpreter(_ program: Substring) -> Bool {
    if ["node", "nodejs", "ruby", "perl", "php", "java", "bash", "sh", "dash", "deno", "bun"].contains(
      program)
    {
      return true
    }
    return program.hasPrefix("python")
      && program.dropFirst(6).utf8.allSatisfy { (0x30...0x39).contains($0) || $0 == UInt8(ascii: ".") }
  }

  /// A variable or a specifier may start with a slash, unless it stands for a name.
  private static func isRelative(_ path: String) -> Bool {
    !["/", "%", "$"].contains(where: path.hasPrefix)
      || ["%g", "%H", "%i", "%j", "%l", "%n", "%N", "%p", "%u"].contains(where: path.hasPrefix)
  }

  private static func isScript(_ path: String) -> Bool {
    [".py", ".js", ".mjs", ".cjs", ".rb", ".pl", ".php", ".sh", ".jar", ".ts"].contains { path.hasSuffix($0) }
  }
}
