import Diagnostics
import SystemdUnits
import UnitGraphs

/// EX009, EX010, EX011, EX012: whether a program does what Type= says.
enum ServiceTypes {
  static let rules = [foregroundRule, backgroundRule, noPIDFileRule, notifyingChildRule]

  static let foreground = Rule(
    "EX009", "forking-in-foreground", .warning,
    finds: "Type=forking with an option that keeps the program in the foreground.",
    why: "systemd waits for the program to fork into the background, then kills it when the start times out.",
    example: "[Service]\nType=forking\nExecStart=/usr/sbin/sshd -D",
    instead: "[Service]\nType=exec\nExecStart=/usr/sbin/sshd -D")

  static let background = Rule(
    "EX010", "daemonizing-main-process", .warning,
    finds: "Type=simple, exec or notify with an option that sends the program to the background.",
    why:
      "The main process exits at once. systemd considers the service stopped and kills its other processes.",
    example: "[Service]\nType=simple\nExecStart=/usr/bin/docker run -d --name app app:1",
    instead: "[Service]\nType=simple\nExecStart=/usr/bin/docker run --name app app:1",
    ignoreWhen: "The option has another meaning in this program.")

  static let noPIDFile = Rule(
    "EX011", "forking-without-pid-file", .note,
    finds: "Type=forking without PIDFile=.",
    why: "systemd guesses the main process. If there are several, it does not notice when the service dies.",
    example: "[Service]\nType=forking\nExecStart=/usr/sbin/appd",
    instead: "[Service]\nType=forking\nPIDFile=/run/appd.pid\nExecStart=/usr/sbin/appd",
    ignoreWhen: "The program leaves exactly one process running.")

  static let notifyingChild = Rule(
    "EX012", "notification-from-a-child", .warning,
    finds: "Type=notify with a shell as the main process, or with systemd-notify called from a script.",
    why: """
      By default only the main process may send notifications, and here that is the shell. systemd ignores \
      messages from its children, and the start times out. Only as root can systemd-notify send in the \
      shell's name.
      """,
    example: "[Service]\nType=notify\nExecStart=/bin/sh -c 'ulimit -c 0; /bin/serverd'",
    instead: "[Service]\nType=notify\nExecStart=/bin/sh -c 'ulimit -c 0; exec /bin/serverd'")

  static let foregroundRule = UnitRule(
    foreground,
    .command { item, report in
      guard item.isMain, item.unit.value(.type) == "forking" else { return }
      let flags = [
        "--foreground", "--no-daemon", "--nodaemon", "--no-fork", "--nofork", "-nofork", "-DFOREGROUND",
      ]
      let short = ["sshd": "-D", "cron": "-f", "nginx": "daemon off;", "smbd": "-F", "named": "-f"]
      guard
        let word = item.arguments.first(where: {
          flags.contains($0.text) || short[String(item.program)] == $0.text
        })
      else { return }
      report.add(
        item.at(
          word, foreground,
          "'\(word.text)' keeps the program in the foreground, but Type=forking expects it to fork",
          help: "use Type=exec, or Type=notify if the program supports it"))
    })

  static let backgroundRule = UnitRule(
    background, traits: [.misses(.type)],
    .command { item, report in
      guard item.isMain, isForeground(item.unit), !item.unit.flag(.remainAfterExit, false) else { return }
      if ["docker", "podman", "nerdctl"].contains(item.program) {
        // podman tells systemd that conmon is the main process.
        let handsOver = item.program == "podman" && item.unit.value(.type) == "notify"
        guard !handsOver, let flag = detachment(item) else { return }
        report.add(
          item.at(
            flag, background,
            "'\(flag.text)' runs the container in the background, so the main process exits",
            help: "remove it"))
        return
      }
      // To many programs --daemon only means to run and serve.
      let flags = ["--daemonize", "--fork", "--detach", "--background", "-daemonize"]
      guard let position = item.arguments.firstIndex(where: { flags.contains($0.text) }),
        !item.hasArgument("--no-detach", "--foreground", "--no-fork", "--nofork", "--nodaemon", "--nodetach")
      else { return }
      let word = item.arguments[position]
      let next = item.arguments.dropFirst(position + 1).first?.text ?? ""
      guard ValueReading.boolean(next) != false else { return }
      report.add(
        item.at(
          word, background, "'\(word.text)' probably sends the program to the background",
          help: "remove it, or use Type=forking"))
    })

  static let noPIDFileRule = UnitRule(
    noPIDFile, traits: [.misses(.pidFile)],
    .units(having: [.type]) { item, report in
      guard item.unit.value(.type) == "forking", let index = item.unit.index(of: .type),
        !item.unit.has(.pidFile),
        !item.unit.settings.contains(where: { $0.name == "GuessMainPID" })
      else { return }
      report.add(
        item.finding(
          noPIDFile, "without PIDFile=, systemd has to guess the main process", at: index,
          help: "set PIDFile=, or run the program in the foreground with Type=exec"))
    })

  static let notifyingChildRule = UnitRule(
    notifyingChild, traits: [.misses(.notifyAccess)],
    .command { item, report in
      guard item.isMain, let index = item.unit.index(of: .type),
        ["notify", "notify-reload"].contains(item.unit.settings[index].value),
        (item.unit.value(.notifyAccess) ?? "main") == "main", let (_, script) = item.script
      else { return }
      let notifies = script.text.contains("systemd-notify")
      let hasSeveral = script.text.utf8.contains { [0x3b, 0x26, 0x7c, 0x0a].contains($0) }
      guard notifies || (hasSeveral && !script.text.contains("exec ")) else { return }
      report.add(
        item.at(
          script, notifyingChild,
          notifies
            ? "systemd ignores systemd-notify unless it runs as root: the shell is the main process"
            : "systemd ignores the program's notifications: the shell is the main process",
          help: notifies
            ? "set NotifyAccess=all" : "put exec before the program, or set NotifyAccess=all",
          fix: item.owner.insertion("NotifyAccess=all", after: index)))
    })

  /// Whether systemd takes the process it starts for the service.
  static func isForeground(_ unit: LoadedUnit) -> Bool {
    switch unit.value(.type) {
    case nil, "simple", "exec", "notify", "notify-reload", "idle": true
    default: false
    }
  }

  /// The option of `docker run` that leaves the container in the background; what stands behind the
  /// image belongs to the container.
  private static func detachment(_ item: CommandCase) -> UnitWords.Word? {
    guard item.arguments.first?.text == "run" else { return nil }
    for (former, word) in zip(item.arguments, item.arguments.dropFirst()) {
      if word.text == "-d" || word.text == "--detach" || word.text == "-itd" || word.text == "-dit" {
        return word
      }
      // A word behind an option may be its value; the image stands behind a word, or behind a flag.
      if word.text.utf8.first != UInt8(ascii: "-"),
        former.text.utf8.first != UInt8(ascii: "-") || former.text.contains("=") || former.text == "--rm"
      {
        return nil
      }
    }
    return nil
  }
}
