import Diagnostics
import SystemdUnits
import UnitGraphs

/// LC018, LC022, LC023, LC025, LC029
enum ExitRules {
  static let watchdog = Rule(
    "LC018", "watchdog-behind-shell", .warning,
    finds: "WatchdogSec= in a service whose main process is a shell that does not exec its program.",
    why: """
      Unless NotifyAccess=all is set, systemd accepts watchdog notifications only from the main process. It \
      then kills the service although the program works.
      """,
    example: "[Service]\nType=notify\nExecStart=/bin/sh -c 'prepare; serverd'\nWatchdogSec=30s",
    instead: "[Service]\nType=notify\nExecStart=/bin/sh -c 'prepare; exec serverd'\nWatchdogSec=30s")

  static let action = Rule(
    "LC022", "reboot-loop", .note,
    finds:
      "FailureAction=, StartLimitAction= or JobTimeoutAction= that reboots, in a unit that starts at boot.",
    why: """
      If the unit cannot start, for example because a file or peer is missing, the machine reboots at every \
      boot, and there is no time to log in and fix it.
      """,
    example:
      "[Unit]\nFailureAction=reboot\n[Service]\nExecStart=/bin/serverd\n[Install]\nWantedBy=multi-user.target",
    instead:
      "[Unit]\nOnFailure=rescue.target\n[Service]\nExecStart=/bin/serverd\n[Install]\nWantedBy=multi-user.target",
    ignoreWhen:
      "The machine is useless without the unit, and a boot counter or second boot slot ends the loop."
  )

  static let statuses = Rule(
    "LC023", "exit-status-in-two-lists", .warning,
    finds: "An exit status that is in both RestartPreventExitStatus= and RestartForceExitStatus=.",
    why: "RestartPreventExitStatus= takes precedence.",
    example:
      "[Service]\nExecStart=/bin/serverd\nRestart=always\nRestartPreventExitStatus=3\nRestartForceExitStatus=3 4",
    instead:
      "[Service]\nExecStart=/bin/serverd\nRestart=always\nRestartPreventExitStatus=3\nRestartForceExitStatus=4"
  )

  static let runtime = Rule(
    "LC025", "runtime-ends-for-good", .note,
    finds: "RuntimeMaxSec= in a daemon that nothing restarts.",
    why: "After that time systemd stops the daemon, marks it as failed and does not start it again.",
    example: "[Service]\nExecStart=/bin/serverd\nRuntimeMaxSec=1d\n[Install]\nWantedBy=multi-user.target",
    instead:
      "[Service]\nExecStart=/bin/serverd\nRuntimeMaxSec=1d\nRestart=always\n[Install]\nWantedBy=multi-user.target",
    ignoreWhen: "The program is a job with a time limit.")

  static let failure = Rule(
    "LC029", "failure-is-final", .note,
    finds: "A daemon with Restart=on-success, on-abnormal, on-abort or on-watchdog.",
    why: """
      When a daemon has a problem it usually exits with a non-zero status, and these settings do not restart \
      it then.
      """,
    example: "[Service]\nExecStart=/bin/serverd\nRestart=on-abnormal",
    instead: "[Service]\nExecStart=/bin/serverd\nRestart=always",
    ignoreWhen: "The daemon uses such a status when it must not be restarted.")

  static let rules = [
    UnitRule(
      watchdog, traits: [.misses(.notifyAccess)],
      .unit { item, report in
        guard item.isDaemon, item.seconds(.watchdogSec, 0) > 0, item.unit.value(.notifyAccess) != "all",
          let index = item.unit.index(of: .watchdogSec), let command = item.commands(.execStart).first,
          ["sh", "bash", "dash"].contains(command.program.split(separator: "/").last ?? ""),
          command.arguments.first?.text == "-c", let script = command.arguments.dropFirst().first?.text,
          !script.split(whereSeparator: { " ;&|\n\t(".contains($0) }).contains("exec"),
          script.contains(where: { ";&|".contains($0) })
        else { return }
        report.add(
          item.finding(
            watchdog, "systemd ignores the program's watchdog notifications: the shell is the main process",
            at: index,
            help: "put exec before the program, or set NotifyAccess=all"))
      }),
    UnitRule(
      action,
      .unit { item, report in
        guard let node = item.node, item.context.index.isStartedAtBoot(node) else { return }
        for key in [SettingKey.failureAction, .startLimitAction, .jobTimeoutAction] {
          guard let index = item.unit.index(of: key),
            ["reboot", "kexec", "soft-reboot"].contains(where: item.unit.settings[index].value.hasPrefix)
          else { continue }
          report.add(
            item.finding(
              action, "if this unit cannot start, the machine reboots at every boot", at: index,
              help: "use OnFailure=, or make sure that something ends the loop"))
        }
      }),
    UnitRule(
      statuses,
      .unit { item, report in
        guard item.unit.has(.restartForceExitStatus), item.unit.has(.restartPreventExitStatus) else { return }
        let prevented = Set(item.unit.values(.restartPreventExitStatus).flatMap(UnitWords.names))
        for index in item.unit.indices(of: .restartForceExitStatus) {
          let both = UnitWords.names(item.unit.settings[index].value).filter(prevented.contains)
          guard !both.isEmpty else { continue }
          report.add(
            item.finding(
              statuses, "both lists contain \(both.joined(separator: ", "))", at: index,
              help: "list each exit status only once"))
        }
      }),
    UnitRule(
      runtime, traits: [.misses(.restart)],
      .unit { item, report in
        guard item.isDaemon, item.seconds(.runtimeMaxSec, .infinity).isFinite, !item.restarts,
          let index = item.unit.index(of: .runtimeMaxSec), let node = item.node,
          item.context.index.isStartedAtBoot(node)
        else { return }
        report.add(
          item.finding(
            runtime, "systemd stops the daemon, and nothing starts it again", at: index,
            help: "add Restart=always"))
      }),
    UnitRule(
      failure,
      .unit { item, report in
        guard item.isDaemon, let index = item.unit.index(of: .restart),
          ["on-success", "on-abnormal", "on-abort", "on-watchdog"].contains(item.unit.settings[index].value)
        else { return }
        report.add(
          item.finding(
            failure, "systemd does not restart the daemon after it exits with an error", at: index,
            help: "use Restart=always",
            fix: item.replacingValue(of: index, by: "always")))
      }),
  ]
}
