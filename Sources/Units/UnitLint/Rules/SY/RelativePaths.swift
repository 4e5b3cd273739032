import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY015
enum RelativePaths {
  static let rule = Rule(
    "SY015", "relative-path", .error,
    finds: "A relative path, a quoted path or a path with `~` where systemd requires an absolute one.",
    why:
      "systemd ignores the path. If it is the service's working or root directory, systemd refuses the unit.",
    example: "[Service]\nExecStart=/bin/true\nWorkingDirectory=app",
    instead: "[Service]\nExecStart=/bin/true\nWorkingDirectory=/srv/app")

  static let unitRule = UnitRule(
    rule, traits: [.judgesValue],
    .values(of: [.path, .file, .paths, .bindPaths, .other, .input, .output]) { item, report in
      guard let kind = item.setting.kind, !item.setting.value.isEmpty else { return }
      switch kind {
      case .path where item.setting.name != "ExecSearchPath", .file: checkOne(item, &report)
      case .paths, .bindPaths: checkList(item, isBinding: kind == .bindPaths, &report)
      case .other:
        if item.setting.key == .workingDirectory { checkOne(item, &report) }
        if item.setting.key == .temporaryFileSystem { checkList(item, isBinding: true, &report) }
      case .input, .output: checkStream(item, &report)
      default: break
      }
    })

  private static func checkOne(_ item: SettingCase, _ report: inout Report) {
    var value = item.setting.value
    if item.setting.key == .environmentFile || item.setting.key == .workingDirectory, value.hasPrefix("-") {
      value.removeFirst()
    }
    if item.setting.key == .workingDirectory, value == "~" { return }
    guard ValueReading.isRelativePath(value), !(item.setting.name == "What" && value.contains("=")) else {
      return
    }
    let unquoted = value.utf8.count > 2 ? String(value.dropFirst().dropLast()) : ""
    let isQuoted = value.hasPrefix("\"") && value.hasSuffix("\"") && !ValueReading.isRelativePath(unquoted)
    let end = item.setting.value.utf8.count
    let range = end - value.utf8.count..<end
    report.add(
      item.atValue(
        rule,
        isQuoted ? "the quotes become part of the path" : "'\(value)' is not an absolute path", range,
        help: isQuoted ? "remove the quotes" : advice(value),
        fix: isQuoted ? item.replacing(range, by: unquoted, item.setting.mending) : nil))
  }

  private static func checkList(_ item: SettingCase, isBinding: Bool, _ report: inout Report) {
    for word in UnitWords.split(item.setting.value, .paths).words {
      let path = word.text.drop { $0 == "-" || $0 == "+" }
      let parts =
        isBinding ? path.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false) : [path]
      let named = item.setting.key == .temporaryFileSystem ? parts.prefix(1) : parts.prefix(2)
      for part in named where !part.isEmpty && ValueReading.isRelativePath(String(part)) {
        report.add(
          item.atValue(
            rule, "systemd ignores '\(part)', which is not an absolute path", word.range,
            help: advice(String(part))))
      }
    }
  }

  private static func checkStream(_ item: SettingCase, _ report: inout Report) {
    let value = item.setting.value
    guard let prefix = ["file:", "append:", "truncate:"].first(where: { value.hasPrefix($0) }) else { return }
    let path = String(value.dropFirst(prefix.utf8.count))
    guard ValueReading.isRelativePath(path) else { return }
    report.add(
      item.atValue(
        rule, "'\(path)' is not an absolute path", prefix.utf8.count..<value.utf8.count, help: advice(path)))
  }

  private static func advice(_ path: String) -> String {
    path.hasPrefix("~")
      ? "write the full path: systemd does not expand ~ here" : "write the full path, without variables"
  }
}

/// SY025
enum AbsoluteDirectories {
  static let rule = Rule(
    "SY025", "absolute-directory", .error,
    finds: "StateDirectory= or a similar directive with an absolute path, or with `..`.",
    why: """
      These directives take names relative to a fixed directory. systemd ignores the path and creates no \
      directory.
      """,
    example: "[Service]\nExecStart=/bin/true\nStateDirectory=/var/lib/app",
    instead: "[Service]\nExecStart=/bin/true\nStateDirectory=app")

  static let unitRule = UnitRule(
    rule, traits: [.judgesValue],
    .settings(of: [
      .stateDirectory, .cacheDirectory, .logsDirectory, .runtimeDirectory, .configurationDirectory,
    ]) { item, report in
      guard let key = item.setting.key, let base = ServiceDirectories.base(of: key) else { return }
      for word in UnitWords.split(item.setting.value, .paths).words {
        let isAbsolute = word.text.utf8.first == UInt8(ascii: "/")
        guard
          isAbsolute
            || word.text.utf8.split(separator: UInt8(ascii: "/")).contains(where: {
              $0.elementsEqual("..".utf8)
            })
        else { continue }
        let rest = word.text.isAtOrBelow(base) ? String(word.text.dropFirst(base.utf8.count + 1)) : ""
        let isPlain = !rest.isEmpty && !rest.contains("..") && !word.isQuoted
        report.add(
          item.atValue(
            rule, "\(item.setting.name)= takes names relative to \(base); systemd ignores '\(word.text)'",
            word.range,
            help: isPlain ? "write \(rest)" : "write a name relative to \(base), or use ReadWritePaths=",
            fix: isPlain ? item.replacing(word.range, by: rest, .unsafe) : nil))
      }
    })
}

/// The directories that systemd makes for a service (systemd.exec(5), RuntimeDirectory= and its like).
enum ServiceDirectories {
  static let keys: [SettingKey] = [
    .stateDirectory, .cacheDirectory, .logsDirectory, .runtimeDirectory, .configurationDirectory,
  ]

  /// The folder that a directive's names lie below, for the system's manager.
  static func base(of key: SettingKey) -> String? {
    switch key {
    case .stateDirectory: "/var/lib"
    case .cacheDirectory: "/var/cache"
    case .logsDirectory: "/var/log"
    case .runtimeDirectory: "/run"
    case .configurationDirectory: "/etc"
    default: nil
    }
  }

  /// The directive that makes a folder at a path, with the name to give it.
  static func directive(for path: String) -> (name: String, value: String)? {
    for key in keys where key != .configurationDirectory {
      guard let base = base(of: key), path.isAtOrBelow(base), path.utf8.count > base.utf8.count + 1 else {
        continue
      }
      return (key.rawValue, String(path.dropFirst(base.utf8.count + 1)))
    }
    return nil
  }

  /// The directories of a unit, as paths. Names with specifiers are filled in where the unit's name
  /// says how.
  static func paths(of unit: LoadedUnit) -> [String] {
    keys.flatMap { key -> [String] in
      guard let base = base(of: key), unit.has(key) else { return [] }
      return unit.values(key).flatMap(UnitWords.names).map { word in
        let name = String(word.prefix { $0 != ":" })
        return base + "/" + (Specifiers.expandNames(name, for: unit.name) ?? name)
      }
    }
  }

  /// The directories of all units and those above them.
  static func all(of set: UnitSet) -> Set<String> {
    var found = Set<String>()
    for unit in set.units where !unit.isMasked {
      for path in paths(of: unit) {
        var folder = path[...]
        while !folder.isEmpty, found.insert(String(folder)).inserted, let slash = folder.lastIndex(of: "/") {
          folder = folder[..<slash]
        }
      }
    }
    return found
  }
}
