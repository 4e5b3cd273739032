import Diagnostics
import SystemdUnits
import UnitGraphs

/// EX014, EX030, EX031, EX032, EX033, EX038, EX066, EX067, EX068: programs that do what systemd does.
enum Wrappers {
  static let rules = [
    accountRule, systemctlRule, killByNameRule, initScriptRule, terminalRule, daemonizerRule,
  ]

  static let account = Rule(
    "EX014", "sudo-in-command", .warning,
    finds: "A program wrapped in sudo, su, runuser, doas, nohup or setsid.",
    why: """
      These need a login session or escape systemd's control. systemd can switch users itself and runs \
      services detached.
      """,
    example: "[Service]\nExecStart=/usr/bin/sudo -u app /bin/serverd",
    instead: "[Service]\nUser=app\nExecStart=/bin/serverd",
    ignoreWhen: "The command needs a PAM session of another user.")

  static let systemctl = Rule(
    "EX030", "systemctl-in-command", .note,
    finds: "A command that runs systemctl start, stop or restart and waits for the result.",
    why: "The job may wait for the unit that runs the command, a cycle that systemd cannot see.",
    example: "[Service]\nType=oneshot\nExecStart=/usr/bin/systemctl restart other.service",
    instead: "[Service]\nType=oneshot\nExecStart=/usr/bin/systemctl --no-block restart other.service",
    ignoreWhen: "The unit's purpose is to control others, and none of them is ordered against it.")
  static let ownJob = Rule(
    "EX066", "systemctl-on-own-unit", .warning,
    finds: "A command that runs systemctl start, stop or restart for its own unit and waits for the result.",
    why: "The job waits for the command, and the command for the job, until a timeout ends both.",
    example: "[Service]\nExecStart=/bin/a\nExecStopPost=/bin/systemctl start %n",
    instead: "[Service]\nExecStart=/bin/a\nRestart=always")

  static let killByName = Rule(
    "EX031", "kill-by-name", .note,
    finds: "killall or pkill in a command.",
    why: """
      They also hit processes of the same name in other services and containers. systemd tracks which \
      processes belong to the unit.
      """,
    example: "[Service]\nExecStart=/bin/serverd\nExecStop=/usr/bin/killall serverd",
    instead: "[Service]\nExecStart=/bin/serverd",
    ignoreWhen: "You mean processes outside the service.")
  static let killsInstances = Rule(
    "EX067", "kill-of-other-instances", .warning,
    finds: "killall or pkill in the stop command of a template whose instances have the same user.",
    why: "Stopping one instance kills the processes of all others.",
    example: "# a@.service\n[Service]\nExecStart=/bin/a %i\nExecStop=/usr/bin/killall a",
    instead: "# a@.service\n[Service]\nExecStart=/bin/a %i")

  static let initScript = Rule(
    "EX032", "wrapped-init-script", .note,
    finds: "A unit that starts a script in /etc/init.d or calls service(8).",
    why:
      "Many scripts call systemctl themselves and deadlock. systemd also cannot identify the main process.",
    example: "[Service]\nType=forking\nExecStart=/etc/init.d/app start",
    instead: "[Service]\nType=exec\nExecStart=/usr/sbin/app --foreground")

  static let terminal = Rule(
    "EX033", "terminal-for-container", .warning,
    finds: "docker run or podman run with -i and -t in a service, which has no terminal.",
    why:
      "docker fails with \"the input device is not a TTY\", and podman adds control characters to the log.",
    example: "[Service]\nExecStart=/usr/bin/docker run -it app:1",
    instead: "[Service]\nExecStart=/usr/bin/docker run app:1")
  static let colours = Rule(
    "EX068", "terminal-without-input", .note,
    finds: "docker run or podman run with -t, but without -i, in a service.",
    why: "The program sees a terminal, and may write control characters to the log.",
    example: "[Service]\nExecStart=/usr/bin/docker run -t app:1",
    instead: "[Service]\nExecStart=/usr/bin/docker run app:1")

  static let daemonizer = Rule(
    "EX038", "daemonizer", .warning,
    finds: "A program wrapped in start-stop-daemon, daemonize, screen or tmux.",
    why: "They hide the program from systemd: it sees no exit status, log or main process.",
    example: "[Service]\nType=forking\nExecStart=/usr/bin/screen -dmS app /bin/serverd",
    instead: "[Service]\nType=exec\nExecStart=/bin/serverd",
    ignoreWhen: "Someone really attaches to the session.")

  private static let wrappers: Set<Substring> = ["sudo", "su", "runuser", "doas", "nohup", "setsid"]

  static let accountRule = UnitRule(
    account,
    .command { item, report in
      let isWrapped = wrappers.contains(item.program) && !item.arguments.isEmpty
      guard
        isWrapped
          || item.script.map({ $0.word.text.hasPrefix("sudo ") || $0.word.text.contains("; sudo ") }) == true
      else { return }
      let isDetaching = item.program == "nohup" || item.program == "setsid"
      report.add(
        item.atProgram(
          account,
          isDetaching
            ? "\(item.program) is not needed: every service already runs detached"
            : "a service does not need \(isWrapped ? String(item.program) : "sudo")",
          help: isDetaching
            ? "write only the program itself"
            : item.owner.runner == .system
              ? "set User=, or put + before a command that needs root"
              : "make it a unit of the system, and there set User=, or put + before a command that needs root"
        ))
    })

  static let systemctlRule = UnitRule(
    systemctl, splits: [ownJob],
    .command { item, report in
      guard item.program == "systemctl",
        !item.arguments.contains(where: { $0.text == "--no-block" || $0.text.hasPrefix("--root") }),
        let verb = item.arguments.first(where: { $0.text.utf8.first != UInt8(ascii: "-") }),
        ["start", "stop", "restart", "try-restart", "reload-or-restart", "isolate"].contains(verb.text)
      else { return }
      let own = item.unit.name.description
      let isSelf = item.arguments.contains {
        $0.text == own || $0.text == "%n" || $0.text + ".service" == own
      }
      report.add(
        item.at(
          verb, isSelf ? ownJob : systemctl,
          isSelf ? "the unit waits for its own job" : "the command waits for another unit's job",
          help: isSelf ? "add --no-block, or use Restart=" : "add --no-block, or declare the dependency"))
    })

  static let killByNameRule = UnitRule(
    killByName, splits: [killsInstances],
    .command { item, report in
      guard item.program == "killall" || item.program == "pkill",
        !item.arguments.contains(where: { $0.text == "-F" || $0.text.hasPrefix("--pidfile") })
      else { return }
      let hitsOthers =
        item.unit.name.isTemplate && item.unit.value(.user)?.contains("%") != true
        && [.execStop, .execStopPost].contains(item.key)
        && !item.setting.setting.value.contains("%")
      report.add(
        item.atProgram(
          hitsOthers ? killsInstances : killByName,
          hitsOthers
            ? "\(item.program) also kills the processes of all other instances"
            : "\(item.program) cannot tell which processes belong to this service",
          help: "let systemd stop the service, or use kill with $MAINPID"))
    })

  static let initScriptRule = UnitRule(
    initScript,
    .command { item, report in
      let isService = item.program == "service" && item.arguments.count > 1
      guard
        isService || item.command.program.isAtOrBelow("/etc/init.d")
          || item.arguments.first?.text.isAtOrBelow("/etc/init.d") == true
            && CommandCase.shells.contains(item.program)
      else { return }
      report.add(
        item.atProgram(
          initScript, "the unit wraps an init script", help: "start the program that the init script starts"))
    })

  static let terminalRule = UnitRule(
    terminal, splits: [colours],
    .command { item, report in
      guard ["docker", "podman", "nerdctl"].contains(item.program),
        ["run", "exec"].contains(item.arguments.first?.text),
        !item.arguments.contains(where: { ["-d", "--detach"].contains($0.text) }),
        !item.unit.settings.contains(where: { $0.name == "StandardInput" && $0.value.hasPrefix("tty") })
      else { return }
      for word in item.arguments.dropFirst() {
        guard word.text.utf8.first == UInt8(ascii: "-") else { return }
        guard ["-t", "-it", "-ti", "--tty"].contains(word.text) else { continue }
        report.add(
          item.at(
            word, item.hasArgument("-i", "-it", "-ti", "--interactive") ? terminal : colours,
            "'\(word.text)' requests a terminal, but a service has none",
            help: "run the container without -t"))
        return
      }
    })

  static let daemonizerRule = UnitRule(
    daemonizer,
    .command { item, report in
      guard item.isMain,
        ["start-stop-daemon", "daemonize", "screen", "tmux", "daemon"].contains(item.program),
        // Without a command to run, tmux itself is the service, and `daemon` is a program of the project.
        item.arguments.contains(where: { $0.text.contains("/") && !$0.text.hasSuffix(".conf") })
          || !["tmux", "daemon"].contains(item.program)
      else {
        return
      }
      report.add(
        item.atProgram(
          daemonizer, "\(item.program) hides the program from systemd",
          help: "start the program directly, in the foreground"))
    })
}
