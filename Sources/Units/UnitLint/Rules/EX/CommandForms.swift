import Diagnostics
import SystemdUnits
import UnitGraphs

/// EX018, EX020, EX022, EX023, EX024, EX025, EX026: what stands in front of the arguments.
enum CommandForms {
  static let rules = [
    tooLongRule, severalRule, quotedRule, builtinRule, assignmentRule, prefixesRule, zerothRule,
  ]

  static let tooLong = Rule(
    "EX018", "argument-too-long", .error,
    finds: "An argument of 128 KiB or more.",
    why: "The kernel refuses it (execve(2), E2BIG), so the program does not start.",
    example: "[Service]\nExecStart=/bin/serverd --config={\"a\":\"… 128 KiB …\"}",
    instead: "[Service]\nExecStart=/bin/serverd --config-file=/etc/app/config.json")

  static let several = Rule(
    "EX020", "several-commands-in-a-line", .error,
    finds: "A `;` between two commands in ExecStart= of a service that is not Type=oneshot.",
    why: "systemd refuses the unit: only Type=oneshot may have several ExecStart= commands.",
    example: "[Service]\nExecStart=/bin/a ; /bin/b",
    instead: "[Service]\nExecStartPre=/bin/a\nExecStart=/bin/b")

  static let quoted = Rule(
    "EX022", "quoted-command-line", .warning,
    finds: "Quotes around a program together with its arguments.",
    why: "systemd looks for a program with that whole string as its name, and finds none.",
    example: "[Service]\nExecStart=\"/bin/serverd --port 80\"",
    instead: "[Service]\nExecStart=/bin/serverd --port 80",
    ignoreWhen: "The program's path really contains a space.")

  static let builtin = Rule(
    "EX023", "shell-builtin", .warning,
    finds: "A shell builtin used as a program: cd, source, export, ulimit.",
    why: "There is no such program, or it affects only its own process.",
    example: "[Service]\nExecStartPre=cd /srv/app\nExecStart=/bin/serverd",
    instead: "[Service]\nWorkingDirectory=/srv/app\nExecStart=/bin/serverd")

  static let assignment = Rule(
    "EX024", "assignment-as-program", .error,
    finds: "A NAME=value assignment before a command.",
    why: "systemd treats it as the program name and finds no such program.",
    example: "[Service]\nExecStart=PORT=80 /bin/serverd",
    instead: "[Service]\nEnvironment=PORT=80\nExecStart=/bin/serverd")

  static let prefixes = Rule(
    "EX025", "contradicting-prefixes", .error,
    finds: "Command prefixes that cannot be combined or are repeated: `+!`, `--`, `!!!`.",
    why: "systemd treats the second one as part of the path and refuses the unit.",
    example: "[Service]\nExecStart=+!/bin/serverd",
    instead: "[Service]\nExecStart=+/bin/serverd")

  static let zeroth = Rule(
    "EX026", "name-to-run-under-missing", .error,
    finds: "The prefix `@` without a second word after the program.",
    why: "The second word sets the process name (argv[0]); without it systemd refuses the unit.",
    example: "[Service]\nExecStart=@/bin/serverd",
    instead: "[Service]\nExecStart=@/bin/serverd app-server")

  static let tooLongRule = UnitRule(
    tooLong,
    .command { item, report in
      guard let word = item.arguments.first(where: { $0.text.utf8.count >= 131_072 }) else { return }
      report.add(
        item.setting.atValue(
          tooLong, "the argument has \(word.text.utf8.count) bytes; the kernel allows fewer than 131072",
          word.range.prefix(80), help: "pass it in a file"))
    })

  static let severalRule = UnitRule(
    several, traits: [.misses(.type)],
    .command { item, report in
      guard item.isMain, !item.isLast, item.unit.value(.type) != "oneshot" else { return }
      report.add(
        item.atProgram(
          several, "only Type=oneshot may have a second command",
          help: "move earlier commands to ExecStartPre=, or use Type=oneshot"))
    })

  static let quotedRule = UnitRule(
    quoted,
    .command { item, report in
      let program = item.command.program
      // An absolute path may have spaces.
      guard item.arguments.isEmpty,
        program.contains(" /") || program.contains(" -") || program.contains(" ") && !program.hasPrefix("/")
      else { return }
      report.add(
        item.atProgram(
          quoted, "the quotes turn the whole line into one program name",
          help: "remove the quotes, or quote only the program"))
    })

  static let builtinRule = UnitRule(
    builtin,
    .command { item, report in
      guard let advice = builtins[item.command.program] else { return }
      report.add(item.atProgram(builtin, "'\(item.command.program)' is a shell builtin", help: advice))
    })

  static let assignmentRule = UnitRule(
    assignment,
    .command { item, report in
      let program = item.command.program
      guard let equals = program.utf8.firstIndex(of: UInt8(ascii: "=")),
        VariableReference.isName(program.utf8[..<equals])
      else { return }
      report.add(
        item.atProgram(
          assignment, "systemd treats '\(program)' as the program",
          help: "move it to its own line: Environment=\(program)"))
    })

  static let prefixesRule = UnitRule(
    prefixes,
    .command { item, report in
      let marks = Array(item.command.prefixes.utf8)
      guard marks.count > 1 else { return }
      let bangs = marks.count { $0 == UInt8(ascii: "!") }
      let others = marks.filter { $0 != UInt8(ascii: "!") }
      let isTogether = marks.firstRange(of: Array("!!".utf8)) != nil
      let clashes = bangs > 0 && others.contains(UInt8(ascii: "+"))
      guard clashes || bangs > 2 || (bangs == 2 && !isTogether) || Set(others).count < others.count else {
        return
      }
      report.add(
        item.atProgram(
          prefixes, "the prefixes '\(item.command.prefixes)' cannot be combined",
          help: "use one of +, ! and !!, and each other prefix only once"))
    })

  static let zerothRule = UnitRule(
    zeroth,
    .command { item, report in
      guard item.command.prefixes.utf8.contains(UInt8(ascii: "@")), item.arguments.isEmpty else { return }
      report.add(
        item.atProgram(
          zeroth, "@ needs a process name after the program",
          help: "add the name, or remove the @"))
    })

  private static let builtins: [String: String] = [
    "cd": "use WorkingDirectory=", "source": "use EnvironmentFile=, or run the line with /bin/sh -c '…'",
    "export": "use Environment=", "ulimit": "use LimitNOFILE= or a similar directive", "umask": "use UMask=",
    "set": "run the line with /bin/sh -c '…'", "exec": "write only the program",
    "eval": "run the line with /bin/sh -c '…'", "exit": "use /bin/false or /bin/true",
    "if": "run the line with /bin/sh -c '…'", "for": "run the line with /bin/sh -c '…'",
    "while": "run the line with /bin/sh -c '…'", "until": "run the line with /bin/sh -c '…'",
    "trap": "use ExecStopPost=", "wait": "run the line with /bin/sh -c '…'", "unset": "use UnsetEnvironment=",
    "alias": "write the program itself",
  ]
}
