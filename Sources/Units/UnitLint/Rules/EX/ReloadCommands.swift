import Diagnostics
import SystemdUnits
import UnitGraphs

/// EX053
enum ReloadCommands {
  static let rule = Rule(
    "EX053", "reload-stops-service", .warning,
    finds: "An ExecReload= that terminates the main process, or restarts its own unit.",
    why: """
      `systemctl reload` ends the service. Restart=on-failure does not start it again, because SIGTERM counts \
      as a clean exit.
      """,
    example: "[Service]\nExecStart=/bin/serverd\nExecReload=/bin/kill -TERM $MAINPID\nRestart=on-failure",
    instead: "[Service]\nExecStart=/bin/serverd\nExecReload=/bin/kill -HUP $MAINPID\nRestart=on-failure",
    ignoreWhen: "The program reloads its configuration on that signal.")

  static let unitRule = UnitRule(
    rule,
    .command { item, report in
      guard item.key == .execReload, item.unit.hasFile, !item.unit.has(.restartForceExitStatus) else {
        return
      }
      let words = item.arguments.map(\.text)
      let help = "send the program's reload signal, or remove ExecReload="
      if item.program == "kill", words.last?.contains("MAINPID") == true,
        terminating.contains(Array(words.dropLast())),
        !["always", "on-success"].contains(item.unit.value(.restart))
      {
        report.add(
          item.atProgram(rule, "a reload terminates the service, and nothing starts it again", help: help))
      }
      let own = [item.unit.name.description, item.unit.name.withoutType, "%n"]
      if item.program == "systemctl", words.first == "restart", words.contains(where: own.contains) {
        report.add(item.atProgram(rule, "the restart kills this command, so every reload fails", help: help))
      }
    })

  private static let terminating: [[String]] = [
    [], ["-15"], ["-TERM"], ["-SIGTERM"], ["-s", "TERM"], ["-s", "SIGTERM"],
  ]
}
