import Diagnostics
import SystemdUnits
import UnitGraphs

/// EN001, EN002, EN025
enum EnvironmentRules {
  static let rules = [missingFileRule, undefinedRule]

  static let missingFile = Rule(
    "EN001", "environment-file-missing", .error,
    finds: "An EnvironmentFile= without the prefix `-` whose file does not exist.",
    why: "The service fails before its program starts.",
    example: "[Service]\nEnvironmentFile=/etc/app/missing.env\nExecStart=/bin/true",
    instead: "[Service]\nEnvironmentFile=-/etc/app/missing.env\nExecStart=/bin/true")

  static let undefined = Rule(
    "EN002", "undefined-variable", .warning,
    finds: "An undefined variable in a command line.",
    why: "systemd replaces it with an empty argument, or with none.",
    example: "[Service]\nEnvironment=PORT=80\nExecStart=/bin/serverd --port ${PROT}",
    instead: "[Service]\nEnvironment=PORT=80\nExecStart=/bin/serverd --port ${PORT}")
  static let optional = Rule(
    "EN025", "variable-may-be-unset", .note,
    finds: "A variable in a command line that only an administrator or an optional file may set.",
    why: "While it is not set, systemd replaces it with an empty argument, or with none.",
    example: "[Service]\nEnvironmentFile=-/etc/default/app\nExecStart=/bin/serverd --port ${PORT}",
    instead:
      "[Service]\nEnvironment=PORT=80\nEnvironmentFile=-/etc/default/app\nExecStart=/bin/serverd --port ${PORT}",
    ignoreWhen: "The program accepts an empty value.")

  static let missingFileRule = UnitRule(
    missingFile,
    .unit { item, report in
      guard item.context.settings.files.isComplete else { return }
      for index in item.unit.indices(of: .environmentFile) {
        let path = item.unit.settings[index].value
        guard path.utf8.first == UInt8(ascii: "/"),
          !path.utf8.contains(where: { $0 == UInt8(ascii: "*") || $0 == UInt8(ascii: "%") }),
          item.context.settings.files.environmentFiles[path] == nil,
          !item.context.settings.files.unreadFiles.contains(path)
        else { continue }
        report.add(
          item.finding(
            missingFile, "\(path) does not exist", at: index,
            help: "create the file, or write -\(path) if it is optional",
            fix: item.replacingValue(of: index, by: "-" + path)))
      }
    })

  static let undefinedRule = UnitRule(
    undefined, splits: [optional], traits: [.missesEntry],
    .unit { item, report in
      let commands: [SettingKey] = [
        .execStart, .execStartPre, .execStartPost, .execCondition, .execReload, .execStop, .execStopPost,
      ]
      let used = commands.flatMap { item.unit.indices(of: $0) }.filter {
        item.unit.settings[$0].value.utf8.contains(UInt8(ascii: "$"))
      }
      // A build may fill the variable in, or the setting that has it.
      guard !used.isEmpty, !item.unit.fragments.contains(where: { $0.source?.isTemplate == true }) else {
        return
      }
      let environment = UnitEnvironment(item.unit, item.context.settings.files)
      let known = environment.names.sorted().prefix(LintChecks.maximum)
      for index in used {
        for command in item.unit.commands(at: index)
        where !command.expandsNoVariables {
          // EX017 gives the cause where the script sets the variable.
          let script: Int? = item.context.runs(Scripts.variable) ? command.script?.index : nil
          for (position, word) in command.arguments.enumerated() {
            for reference in VariableReference.all(in: word.text)
            where position != script || !Scripts.isLost(reference, in: word.text) {
              guard let finding = judge(reference, environment, known, item, index) else { continue }
              report.add(finding)
            }
          }
        }
      }
    })

  private static func judge(
    _ reference: VariableReference, _ environment: UnitEnvironment, _ known: ArraySlice<String>,
    _ item: UnitCase, _ index: Int
  ) -> Diagnostic? {
    let name = reference.name
    if environment.names.contains(name) || UnitEnvironment.isSetBySystemd(name) { return nil }
    switch environment.rest {
    case .unknown: return nil
    // `$OPTIONS` and a file in which an administrator may set it are the way to optional arguments.
    case .optional where !reference.isBraced: return nil
    case .optional:
      return item.finding(
        optional, "\(name) is undefined unless an optional file sets it", at: index,
        help: "set a default with Environment=")
    case .none:
      let meant = SpellingHints.nearest(to: name, among: known)
      // `$OPTIONS` is the way to optional arguments, and an administrator completes a package's file.
      let isOptional: Bool =
        !reference.isBraced || item.unit.has(.environmentFile) && item.context.settings.files.isOfPackage
        // A user's manager passes on the variables of the session.
        || item.runner == .user
      return item.finding(
        isOptional && meant == nil ? optional : undefined,
        "\(name) is not defined; it becomes \(reference.isBraced ? "an empty argument" : "no argument")",
        at: index,
        help: meant.map { "did you mean \($0)?" } ?? "set it with Environment= or EnvironmentFile=")
    }
  }
}

/// The variables that a unit's programs start with, as far as they are known.
struct UnitEnvironment {
  /// What else may define variables.
  enum Rest {
    /// Nothing.
    case none
    /// Files that need not be there, and that nobody has shown.
    case optional
    /// Files or other sources that nobody has shown.
    case unknown
  }

  var names = Set<String>()
  var rest = Rest.none

  init(_ unit: LoadedUnit, _ files: KnownFiles) {
    names = files.managerVariables
    for value in unit.values(.environment) {
      for word in UnitWords.split(value, .command).words {
        names.insert(String(word.text.prefix { $0 != "=" }))
      }
    }
    for value in unit.values(.passEnvironment) { names.formUnion(UnitWords.names(value)) }
    for value in unit.values(.environmentFile) { add(file: value, files) }
    let asksManager = unit.values(.execStartPre).contains { $0.contains(" set-environment ") }
    if unit.has(.pamName) || asksManager { rest = .unknown }
    let directories: [(SettingKey, String)] = [
      (.stateDirectory, "STATE_DIRECTORY"), (.cacheDirectory, "CACHE_DIRECTORY"),
      (.logsDirectory, "LOGS_DIRECTORY"),
      (.runtimeDirectory, "RUNTIME_DIRECTORY"), (.configurationDirectory, "CONFIGURATION_DIRECTORY"),
    ]
    for (key, name) in directories where unit.has(key) { names.insert(name) }
  }

  private mutating func add(file value: String, _ files: KnownFiles) {
    let isOptional = value.utf8.first == UInt8(ascii: "-")
    let path = isOptional ? String(value.dropFirst()) : value
    if let bytes = files.environmentFiles[path] {
      names.formUnion(EnvironmentText.names(in: bytes))
    } else if !isOptional {
      rest = .unknown
    } else if rest == .none {
      rest = .optional
    }
  }

  /// The variables that systemd gives every service (systemd.exec(5), "ENVIRONMENT VARIABLES IN SPAWNED
  /// PROCESSES").
  static func isSetBySystemd(_ name: String) -> Bool {
    let names = [
      "PATH", "LANG", "USER", "LOGNAME", "HOME", "SHELL", "INVOCATION_ID", "XDG_RUNTIME_DIR", "MAINPID",
      "MANAGERPID",
      "LISTEN_FDS", "LISTEN_PID", "LISTEN_FDNAMES", "NOTIFY_SOCKET", "WATCHDOG_PID", "WATCHDOG_USEC",
      "SYSTEMD_EXEC_PID", "TERM", "LOG_NAMESPACE", "JOURNAL_STREAM", "SERVICE_RESULT", "EXIT_CODE",
      "EXIT_STATUS",
      "PIDFILE", "REMOTE_ADDR", "REMOTE_PORT", "CREDENTIALS_DIRECTORY", "MEMORY_PRESSURE_WATCH",
      "MEMORY_PRESSURE_WRITE", "FDSTORE",
    ]
    return names.contains(name) || name.hasPrefix("MONITOR_") || name.hasPrefix("TRIGGER_")
      || name.hasPrefix("LC_")
  }
}
