import Diagnostics
import SystemdUnits
import UnitGraphs

/// EX034, EX039, EX040, EX043, EX047, EX061, EX062: what commands do that settings do better.
enum Preparations {
  static let rules = [sleepRule, directoryRule, removalRule, filesRule, lookupRule]

  static let sleep = Rule(
    "EX034", "sleep-as-order", .note,
    finds: "sleep in ExecStartPre= or ExecStartPost=.",
    why: "A fixed delay is usually too long, sometimes too short, and does not prove that anything is ready.",
    example: "[Service]\nExecStartPre=/bin/sleep 30\nExecStart=/bin/serverd",
    instead: "[Unit]\nAfter=database.service\nRequires=database.service\n[Service]\nExecStart=/bin/serverd",
    ignoreWhen: "Hardware needs the time and does not report when it is ready.")

  static let directory = Rule(
    "EX039", "directory-by-command", .note,
    finds: "mkdir in ExecStartPre= for a directory that StateDirectory= or a similar directive could create.",
    why: """
      With User= the command has no permission to create it. Without User= the directory belongs to root and \
      is never removed.
      """,
    example: "[Service]\nExecStartPre=/bin/mkdir -p /run/app\nExecStart=/bin/serverd",
    instead: "[Service]\nRuntimeDirectory=app\nExecStart=/bin/serverd")
  static let confined = Rule(
    "EX062", "directory-made-in-sandbox", .warning,
    finds: "mkdir in ExecStartPre= for a path that ReadWritePaths= or ReadOnlyPaths= needs.",
    why: """
      systemd sets up the sandbox before the command runs. Unless the path exists already, the start fails \
      with 226/NAMESPACE.
      """,
    example:
      "[Service]\nReadWritePaths=/var/cache/app\nExecStartPre=/bin/mkdir -p /var/cache/app\nExecStart=/bin/serverd",
    instead: "[Service]\nCacheDirectory=app\nExecStart=/bin/serverd",
    ignoreWhen: "The package creates the directory too.")
  static let forbidden = Rule(
    "EX061", "directory-without-permission", .warning,
    finds: "mkdir in ExecStartPre= for a directory in /run, in a service with User=.",
    why: "Only root may create it, so the command fails and the service does not start.",
    example: "[Service]\nUser=app\nExecStartPre=/bin/mkdir -p /run/app\nExecStart=/bin/serverd",
    instead: "[Service]\nUser=app\nRuntimeDirectory=app\nExecStart=/bin/serverd",
    ignoreWhen: "tmpfiles.d creates the directory first.")

  static let removal = Rule(
    "EX040", "removal-with-variable", .warning,
    finds: "rm -r on a path that starts with a variable.",
    why: "If the variable is not set, ${DIR}/ is the root directory.",
    example:
      "[Service]\nEnvironmentFile=-/etc/app/known.env\nExecStartPre=/bin/rm -rf ${CACHE}/\nExecStart=/bin/serverd",
    instead: "[Service]\nExecStartPre=/bin/rm -rf /var/cache/app/\nExecStart=/bin/serverd")

  static let files = Rule(
    "EX043", "unlimited-files", .note,
    finds: "LimitNOFILE=infinity.",
    why: """
      The soft limit becomes the kernel's maximum, a billion on some hosts. Programs that close every file \
      descriptor or allocate a table for them hang for minutes or run out of memory.
      """,
    example: "[Service]\nLimitNOFILE=infinity\nExecStart=/bin/serverd",
    instead: "[Service]\nLimitNOFILE=1024:524288\nExecStart=/bin/serverd",
    ignoreWhen: "The program is known to handle it, as container engines do.")

  static let lookup = Rule(
    "EX047", "path-does-not-find-program", .note,
    finds: "A program without a path, in a unit that sets PATH in Environment=.",
    why: "systemd uses its own search path. PATH only affects what the program itself starts.",
    example: "[Service]\nEnvironment=PATH=/opt/app/bin:/usr/bin\nExecStart=serverd --port 80",
    instead: "[Service]\nEnvironment=PATH=/opt/app/bin:/usr/bin\nExecStart=/opt/app/bin/serverd --port 80",
    ignoreWhen: "The program is in a standard directory.")

  static let sleepRule = UnitRule(
    sleep,
    .command { item, report in
      guard item.program == "sleep", item.key == .execStartPre || item.key == .execStartPost,
        item.unit.name.type == .service
      else { return }
      report.add(
        item.atProgram(
          sleep, "a fixed delay does not guarantee any order",
          help: "add After= for the unit it needs, or poll until that unit is ready"))
    })

  static let directoryRule = UnitRule(
    directory, splits: [forbidden, confined], traits: [.missesEntry],
    .command { item, report in
      guard item.key == .execStartPre, item.program == "mkdir" || item.program == "install",
        item.program == "mkdir" || item.hasArgument("-d", "--directory")
      else { return }
      let own = ServiceDirectories.paths(of: item.unit)
      let needed: [String] = [SettingKey.readWritePaths, .readOnlyPaths].flatMap { key in
        item.owner.paths(key).compactMap { _, path, isOptional in isOptional ? nil : path }
      }
      if !item.isPrivileged, !item.unit.flag(.permissionsStartOnly, false),
        let word = item.arguments.first(where: {
          needed.contains($0.text) && !own.contains(where: $0.text.isAtOrBelow)
        })
      {
        let made: String? = ServiceDirectories.directive(for: word.text).map { "set \($0.name)=\($0.value)" }
        return report.add(
          item.at(
            word, confined, "the sandbox needs \(word.text) before this command can create it",
            help: made ?? "put + before the program, or create the directory with tmpfiles.d"))
      }
      guard
        let word = item.arguments.first(where: { word in
          word.text.utf8.first == UInt8(ascii: "/") && !own.contains(where: word.text.isAtOrBelow)
        }), let made = ServiceDirectories.directive(for: word.text)
      else { return }
      var isForbidden = false
      if !item.keepsRoot, !item.command.ignoresFailure, !item.unit.flag(.permissionsStartOnly, false),
        case .named = item.owner.account
      {
        isForbidden = made.name == "RuntimeDirectory" && !made.value.contains("/")
      }
      report.add(
        item.at(
          word, isForbidden ? forbidden : directory,
          isForbidden
            ? "\(item.unit.value(.user) ?? "the user") has no permission to create \(word.text)"
            : "systemd can create this directory itself",
          help: "set \(made.name)=\(made.value)"))
    })

  static let removalRule = UnitRule(
    removal,
    .command { item, report in
      guard item.program == "rm",
        item.arguments.contains(where: { isRecursive($0.text) }),
        let word = item.arguments.first(where: {
          $0.text.hasPrefix("${") && $0.text.contains("}/") && !$0.text.hasPrefix("${RUNTIME_DIRECTORY}")
        })
      else { return }
      let name = word.text.dropFirst(2).prefix { $0 != "}" }
      let isFixed = item.unit.values(.environment).contains { value in
        UnitWords.split(value, .command).words.contains { $0.text.hasPrefix("\(name)=/") }
      }
      guard !isFixed, !name.hasSuffix("_DIRECTORY") else { return }
      report.add(
        item.at(
          word, removal, "if \(name) is not set, this path starts at /",
          help: "write the path itself, or set \(name) with Environment="))
    })

  static let filesRule = UnitRule(
    files,
    .settings(of: [.limitNOFILE]) { item, report in
      let soft = item.setting.value.prefix { $0 != ":" }
      guard soft == "infinity" else { return }
      report.add(
        item.atValue(
          files, "the soft limit becomes the kernel's maximum",
          help: "set a number, such as 1024:524288"))
    })

  static let lookupRule = UnitRule(
    lookup,
    .command { item, report in
      guard item.isMain, !item.command.program.isEmpty,
        !item.command.program.utf8.contains(UInt8(ascii: "/")),
        !item.command.program.utf8.contains(UInt8(ascii: "%")), !item.unit.has(.execSearchPath),
        item.unit.values(.environment).contains(where: {
          $0.hasPrefix("PATH=") || $0.contains(" PATH=") || $0.contains("\"PATH=")
        })
      else { return }
      report.add(
        item.atProgram(
          lookup, "systemd does not search the unit's PATH for '\(item.command.program)'",
          help: "write the absolute path, or set ExecSearchPath="))
    })

  private static func isRecursive(_ word: String) -> Bool {
    word == "--recursive"
      || (word.hasPrefix("-") && !word.hasPrefix("--") && (word.contains("r") || word.contains("R")))
  }
}
