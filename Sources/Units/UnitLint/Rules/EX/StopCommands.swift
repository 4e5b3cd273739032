import Diagnostics
import SystemdUnits
import UnitGraphs

/// EX015, EX041, EX042, EX044, EX045, EX054, EX065: commands around the main process.
enum StopCommands {
  static let rules = [noPIDRule, needlessRule, oneshotRule, conditionRule, ignoredRule, overtakenRule]

  static let noPID = Rule(
    "EX015", "kill-without-pid", .warning,
    finds: "kill in ExecReload= or ExecStop= without a process ID.",
    why: "kill fails. A reload then never reaches the service, and after a stop the unit counts as failed.",
    example: "[Service]\nExecStart=/bin/serverd\nExecReload=/bin/kill -HUP",
    instead: "[Service]\nExecStart=/bin/serverd\nExecReload=/bin/kill -HUP $MAINPID")

  static let needless = Rule(
    "EX041", "stop-signal-as-command", .note,
    finds: "An ExecStop= that only sends the main process the signal that systemd sends anyway.",
    why: """
      The command returns at once, and systemd then sends its own signal immediately. KillSignal= does the \
      same in one line.
      """,
    example: "[Service]\nExecStart=/bin/serverd\nExecStop=/bin/kill -TERM $MAINPID",
    instead: "[Service]\nExecStart=/bin/serverd",
    ignoreWhen: "The line is there as documentation.")

  static let oneshot = Rule(
    "EX042", "stop-command-of-oneshot", .note,
    finds: "ExecStop= in a oneshot service without RemainAfterExit=yes.",
    why:
      "The service counts as stopped as soon as it has run, so the stop command runs right after the start.",
    example: "[Service]\nType=oneshot\nExecStart=/bin/setup up\nExecStop=/bin/setup down",
    instead:
      "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/setup up\nExecStop=/bin/setup down",
    ignoreWhen: "The command cleans up after each run.")
  static let asleep = Rule(
    "EX065", "stop-command-before-sleep", .warning,
    finds: "ExecStop= in a oneshot that sleep.target wants, without RemainAfterExit=yes.",
    why: "The stop command runs before the machine sleeps, not after it wakes up.",
    example:
      "[Service]\nType=oneshot\nExecStart=/bin/a down\nExecStop=/bin/a up\n[Install]\nWantedBy=sleep.target",
    instead:
      "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/a down\nExecStop=/bin/a up\n[Install]\nWantedBy=sleep.target"
  )

  static let condition = Rule(
    "EX044", "condition-that-holds-always", .warning,
    finds: "ExecCondition= with the prefix `-`, or with a script that ends in `|| true`.",
    why: "The condition works by failing. If the failure is ignored, the service always starts.",
    example: "[Service]\nExecCondition=-/usr/bin/test -e /srv/data\nExecStart=/bin/serverd",
    instead: "[Service]\nExecCondition=/usr/bin/test -e /srv/data\nExecStart=/bin/serverd")

  static let ignored = Rule(
    "EX045", "failure-ignored-and-restarted", .warning,
    finds: "ExecStart= with the prefix `-` together with Restart=on-failure.",
    why: "`-` turns a failure into a success, and Restart=on-failure does not restart after a success.",
    example: "[Service]\nExecStart=-/bin/serverd\nRestart=on-failure",
    instead: "[Service]\nExecStart=/bin/serverd\nRestart=on-failure")

  static let overtaken = Rule(
    "EX054", "stop-signal-overtaken", .note,
    finds: "An ExecStop= that only sends the main process a signal for a graceful stop.",
    why:
      "kill returns at once, and systemd then sends its own signal, which may cut the graceful stop short.",
    example: "[Service]\nExecStart=/bin/serverd\nExecStop=/bin/kill -QUIT $MAINPID",
    instead: "[Service]\nExecStart=/bin/serverd\nKillSignal=SIGQUIT",
    ignoreWhen: "The program treats both signals alike.")

  static let overtakenRule = UnitRule(
    overtaken,
    .command { item, report in
      guard item.key == .execStop, item.program == "kill", item.owner.commands(.execStop).count == 1,
        item.arguments.last?.text.contains("MAINPID") == true, item.unit.value(.killMode) != "none",
        let signal = item.arguments.dropLast().last?.text.trimmingPrefix("-").trimmingPrefix("SIG"),
        ["INT", "QUIT", "USR1", "USR2", "WINCH"].contains(signal),
        item.unit.value(.killSignal)?.hasSuffix(signal) != true
      else { return }
      report.add(
        item.atProgram(
          overtaken,
          "systemd sends \(item.unit.value(.killSignal) ?? "SIGTERM") right after this SIG\(signal)",
          help: "replace the line with KillSignal=SIG\(signal)"))
    })

  static let noPIDRule = UnitRule(
    noPID,
    .command { item, report in
      guard item.program == "kill", item.key == .execReload || item.key == .execStop,
        let last = item.arguments.last
      else { return }
      if let name = VariableReference.all(in: last.text).first?.name, name != "MAINPID",
        name.hasPrefix("MAIN"),
        SpellingHints.nearest(to: name, among: ["MAINPID"]) != nil, !item.unit.has(.environmentFile)
      {
        return report.add(
          item.at(last, noPID, "kill gets no process ID: \(name) is not set", help: "write $MAINPID"))
      }
      guard item.arguments.allSatisfy({ isSignal($0.text) }) else { return }
      let end = last.range.upperBound
      report.add(
        item.at(
          last, noPID, "kill needs a process ID", help: "add $MAINPID",
          fix: item.setting.replacing(end..<end, by: " $MAINPID", .unsafe)))
    })

  static let needlessRule = UnitRule(
    needless,
    .units(having: [.execStop]) { item, report in
      let stops = item.unit.indices(of: .execStop)
      guard let index = stops.first, stops.count == 1,
        !item.unit.settings.contains(where: { $0.name == "KillSignal" || $0.name == "KillMode" })
      else { return }
      let commands = item.unit.commands(at: index)
      guard let command = commands.first, commands.count == 1, command.program.lastPathPart == "kill" else {
        return
      }
      let words = command.arguments.map(\.text)
      let signals: [[String]] = [[], ["-TERM"], ["-SIGTERM"], ["-15"], ["-s", "TERM"], ["-s", "SIGTERM"]]
      guard let target = words.last, target == "$MAINPID" || target == "${MAINPID}",
        signals.contains(Array(words.dropLast()))
      else { return }
      report.add(
        item.finding(
          needless, "systemd already sends this signal to the main process", at: index,
          help: "remove the line; use KillSignal= to change the signal"))
    })

  static let oneshotRule = UnitRule(
    oneshot, splits: [asleep], traits: [.misses(.remainAfterExit)],
    .units(having: [.execStop]) { item, report in
      guard item.unit.value(.type) == "oneshot", !item.unit.flag(.remainAfterExit, false),
        let index = item.unit.indices(of: .execStop).first
      else { return }
      report.add(
        item.finding(
          item.lists("sleep.target", in: .wantedBy) ? asleep : oneshot,
          "this command runs as soon as the start has finished", at: index,
          help: "set RemainAfterExit=yes, or use ExecStartPost= instead"))
    })

  static let conditionRule = UnitRule(
    condition,
    .command { item, report in
      guard item.key == .execCondition else { return }
      let script = item.script?.word.text
      guard
        item.command.ignoresFailure || script?.hasSuffix("|| true") == true
          || script?.hasSuffix("|| :") == true
      else { return }
      report.add(
        item.atProgram(
          condition, "a failure that should prevent the start is ignored",
          help: "remove the - or the || true"))
    })

  static let ignoredRule = UnitRule(
    ignored,
    .command { item, report in
      guard item.isMain, item.command.ignoresFailure, item.unit.value(.type) != "oneshot",
        let restart = item.unit.value(.restart), ["on-failure", "on-abnormal", "on-abort"].contains(restart)
      else { return }
      report.add(
        item.atProgram(
          ignored, "because of the - prefix, Restart=\(restart) never sees a failure",
          help: "remove the -, or use Restart=always"))
    })

  private static func isSignal(_ word: String) -> Bool {
    guard word.utf8.first == UInt8(ascii: "-"), word.utf8.count > 1 else { return false }
    return word.utf8.dropFirst().allSatisfy {
      (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains($0) || (0x30...0x39).contains($0)
    }
  }
}
