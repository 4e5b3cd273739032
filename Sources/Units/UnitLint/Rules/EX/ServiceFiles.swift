import Diagnostics
import SystemdUnits
import UnitGraphs

/// EX050, EX051, EX052: files that one start or stop of a service spoils for the next.
enum ServiceFiles {
  static let rules = [logRule, directoryRule, repeatedRule]

  static let log = Rule(
    "EX050", "log-overwritten", .warning,
    finds: "A log file in StandardOutput=file: or StandardError=file: of a service that restarts.",
    why: """
      systemd neither appends to the file nor empties it. Each start overwrites the beginning, often the reason \
      for the restart, and leaves old lines after the new ones.
      """,
    example: "[Service]\nExecStart=/bin/serverd\nRestart=always\nStandardOutput=file:/var/log/app.log",
    instead: "[Service]\nExecStart=/bin/serverd\nRestart=always\nStandardOutput=append:/var/log/app.log",
    ignoreWhen: "The unit must work with systemd 239 or earlier, which lacks append:.")

  static let directory = Rule(
    "EX051", "shared-runtime-directory", .warning,
    finds: "One RuntimeDirectory= for all instances of a template, or for services that run together.",
    why:
      "systemd deletes the directory when one of them stops, with the sockets and PID files of the others.",
    example: "# a@.service\n[Service]\nRuntimeDirectory=a\nExecStart=/bin/a --socket /run/a/%i.sock",
    instead: "# a@.service\n[Service]\nRuntimeDirectory=a/%i\nExecStart=/bin/a --socket /run/a/%i/a.sock",
    ignoreWhen: "Only one of them runs at a time.")

  static let repeated = Rule(
    "EX052", "preparation-works-once", .warning,
    finds: "mkdir without -p or ln -s without -f in ExecStartPre=, for a path that nothing removes.",
    why: "The command fails once the path exists, so the service cannot be restarted.",
    example: "[Service]\nExecStartPre=/bin/mkdir /srv/app\nExecStart=/bin/serverd",
    instead: "[Service]\nExecStartPre=/bin/mkdir -p /srv/app\nExecStart=/bin/serverd",
    ignoreWhen: "The program removes the path when it ends.")

  static let logRule = UnitRule(
    log, traits: [.restsOnKeptWords],
    .settings(of: [.standardOutput, .standardError]) { item, report in
      let value = item.setting.value
      guard value.hasPrefix("file:"), value.contains("log"), !value.hasPrefix("file:/dev/"),
        item.owner.restarts, !value.contains("fifo"), !isPrepared(value.dropFirst(5), item.unit)
      else { return }
      let hasBoth =
        item.unit.value(.standardOutput)?.hasPrefix("file:") == true && item.setting.key == .standardError
      guard !hasBoth else { return }
      report.add(
        item.atValue(
          log, "each start overwrites the beginning of the log, without emptying it", 0..<5,
          help: "replace file: with append: or truncate:", fix: item.replacing(0..<5, by: "append:", .unsafe))
      )
    })

  static let directoryRule = UnitRule(
    directory,
    .units(having: [.runtimeDirectory]) { item, report in
      for (setting, name) in deletedDirectories(item) {
        guard let users = otherUsers(of: name, item) else { continue }
        report.add(
          item.finding(
            directory, "stopping this unit deletes the runtime directory \(name), with the files of \(users)",
            at: setting, help: "give each its own directory, or set RuntimeDirectoryPreserve=yes"))
      }
    })

  static let repeatedRule = UnitRule(
    repeated,
    .command { item, report in
      guard item.key == .execStartPre, item.program == "mkdir" || item.program == "ln",
        !item.command.ignoresFailure, let path = item.arguments.last, path.text.hasPrefix("/")
      else { return }
      let mayRepeat =
        item.program == "mkdir"
        ? item.hasOption("p", "--parents") : item.hasOption("f", "--force") || item.hasOption("b", "--backup")
      guard !mayRepeat, !isRemoved(path.text, item) else { return }
      report.add(
        item.atProgram(
          repeated, "\(item.program) fails once \(path.text) exists, so the service cannot start again",
          help: item.program == "mkdir" ? "add -p" : "add -f and -n"))
    })

  private static func deletedDirectories(_ item: UnitCase) -> [(setting: Int, word: String)] {
    guard item.unit.hasFile, !item.unit.flag(.runtimeDirectoryPreserve, false) else { return [] }
    return item.words(.runtimeDirectory).filter {
      !$0.word.lowercased().replacing("%i", with: "").contains("%")
    }
  }

  /// Returns who else has files in a runtime directory while the unit runs.
  private static func otherUsers(of directory: String, _ item: UnitCase) -> String? {
    guard item.unit.name.isTemplate else { return companion(using: directory, item) }
    if directory.contains("%") { return companionTemplate(using: directory, item) }
    return instancesUse(directory, item.unit) || hasDirectoryPerInstance(item.unit) ? "other instances" : nil
  }

  /// Returns whether each instance keeps its state, cache or logs apart, which shows that several run at once.
  private static func hasDirectoryPerInstance(_ unit: LoadedUnit) -> Bool {
    [SettingKey.stateDirectory, .cacheDirectory, .logsDirectory].flatMap(unit.values).contains {
      $0.lowercased().contains("%i")
    }
  }

  /// Returns another template with the same directory, whose instance of the same name the unit needs or starts after.
  private static func companionTemplate(using directory: String, _ item: UnitCase) -> String? {
    let keys = SettingKey.dependencies.filter {
      $0 == .after || $0 == .partOf || $0.dependency?.pullsIn == true
    }
    let excluded = item.words(.conflicts).map(\.word)
    return keys.flatMap { item.words($0) }.map(\.word).first { word in
      guard word.contains("@%i."), !excluded.contains(word),
        let other = item.context.set.index(of: word.replacing("@%i.", with: "@.")).map({
          item.context.set.units[$0]
        })
      else { return false }
      return other !== item.unit
        && other.values(.runtimeDirectory).flatMap(UnitWords.plain).contains(directory)
    }
  }

  private static func isPath(_ text: String, in directory: String) -> Bool {
    text.contains("/run/\(directory)/") || text.contains("%t/\(directory)/")
  }

  /// Whether each instance has a file of its own there, which shows that several run at once.
  private static func instancesUse(_ name: String, _ unit: LoadedUnit) -> Bool {
    unit.settings.contains { setting in
      // systemd only reads the PID file of a service that forks.
      setting.value.contains("%") && (setting.key != .pidFile || unit.value(.type) == "forking")
        && UnitWords.plain(setting.value).contains { isPath($0, in: name) && $0.lowercased().contains("%i") }
    }
  }

  /// A service with the same directory that the unit pulls in or starts after. Unrelated ones may be alternatives.
  private static func companion(using name: String, _ item: UnitCase) -> String? {
    let edges = item.dependencies
    let excluded = (edges + item.dependants).filter { $0.kind == .conflicts }.flatMap { [$0.from, $0.to] }
    return edges.first { edge in
      (edge.kind.pullsIn || edge.kind == .after) && !excluded.contains(edge.to)
        && item.context.unit(at: edge.to)?.words(.runtimeDirectory).contains { $0.word == name } == true
    }.map { item.context.name(of: $0.to) }
  }

  /// Whether a path may be gone by the next start, or there is no next start.
  private static func isRemoved(_ path: String, _ item: CommandCase) -> Bool {
    let unit = item.unit
    let hasOwnTmp = item.owner.isOn(.privateTmp) || unit.flag(.dynamicUser, false)
    return hasOwnTmp && (path.isAtOrBelow("/tmp") || path.isAtOrBelow("/var/tmp")) || !unit.hasFile
      || [.execStop, .execStopPost, .temporaryFileSystem].contains(where: unit.has)
      || unit.value(.type) == "oneshot" && !item.owner.restarts
      || path.contains("/run/") && unit.has(.runtimeDirectory)
      || unit.hasSetting { $0.kind == .condition && $0.value.hasPrefix("!") }
      || item.owner.commands(.execStartPre).contains {
        ["rm", "rmdir", "unlink"].contains($0.program.lastPathPart)
      }
  }

  /// Whether a command names a file, perhaps to rotate it or to make it a pipe.
  private static func isPrepared(_ path: Substring, _ unit: LoadedUnit) -> Bool {
    unit.settings.prefix(LintChecks.maximum).contains { $0.kind == .exec && $0.value.contains(String(path)) }
  }
}
