internal import Diagnostics
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// What lines of tmpfiles.d and sysusers.d do to each other and to units.
extension Findings {
  /// - Parameter lines: Those of one file of tmpfiles.d.
  mutating func checkPaths(of lines: [ColumnLine]) {
    var first: [String: ColumnLine] = [:]
    for line in lines {
      guard let type = line[0], let letter = type.text.first, let path = known(line[1], line) else {
        continue
      }
      let parts: [Substring] = path.text.split(separator: "/")
      if type.text == "D", path.text.hasPrefix("/"), Self.isLasting(parts) {
        add(
          TmpfilesRules.emptiedDirectory, "D deletes everything in \(path.text) at each boot", at: type.span,
          help: "write d, which keeps what is there")
      }
      // Lines that take patterns are kept apart from the others, and lines that only change a file go with any.
      guard !line.file.text.isPartial, "fFdDvqQpLcbCewxXrR".contains(letter) else { continue }
      let key: String = ("ewxXrR".contains(letter) ? "*" : "") + parts.joined(separator: "/")
      guard let other = first[key] else {
        first[key] = line
        continue
      }
      guard Self.options(of: line) != Self.options(of: other),
        ![line, other].allSatisfy({ $0[0]?.text.hasPrefix("w+") == true }),
        !isOpen(line.text + other.text, in: line.file)
      else { continue }
      add(
        TmpfilesRules.repeatedPath, "systemd-tmpfiles ignores this second line for \(path.text)",
        at: path.span,
        help: "merge the two lines", related: [Label("first named here", at: other.span)])
    }
  }

  private static func isLasting(_ parts: [Substring]) -> Bool {
    let passing: [String] = ["tmp", "temp", "cache", "run", "lock", "spool", "sess", "sock"]
    guard let top = parts.first, !parts.contains(where: { passing.contains(where: $0.lowercased().contains) })
    else {
      return false
    }
    return ["opt", "usr", "etc", "srv", "home"].contains(top)
      || parts.count == 3 && top == "var" && ["lib", "log"].contains(parts[1])
  }

  /// The columns after the path, so that lines which say the same are equal.
  private static func options(of line: ColumnLine) -> [String?] {
    (2..<6).map { line[$0].map { String($0.text.drop { $0 == "0" }) } } + [
      line.rest?.text == "-" ? nil : line.rest?.text
    ]
  }

  /// What systemd-sysusers compares: all shells that refuse a login are alike, and the name of a group does not count.
  private static func account(of line: ColumnLine) -> [String?] {
    let parts: [Substring] =
      line[2]?.text.split(separator: ":").filter { $0.isDigits || $0.hasPrefix("/") } ?? []
    let shell: String? = line[5].flatMap {
      ["nologin", "false", "true"].contains(where: $0.text.hasSuffix) ? nil : $0.text
    }
    return [parts.joined(separator: ":"), line[3]?.text, line[4]?.text, shell]
  }

  /// - Parameter files: Those of sysusers.d in one directory, in the order of their names.
  mutating func compare(accountsOf files: [CompanionFile]) {
    var installed: [String: ColumnLine] = [:]
    for file in files where !file.text.isPartial {
      // Files of other names may be for different distributions.
      let isInstalled: Bool = file.path.installedKind != nil
      var first: [String: ColumnLine] = isInstalled ? installed : [:]
      installed = isInstalled ? [:] : installed
      for line in ColumnLine.all(of: file) where !isOpen(line.text, in: file) {
        guard let type = line[0]?.text, ["u", "u!", "g"].contains(type), let name = line[1] else { continue }
        let account: String = (type == "g" ? "group " : "user ") + name.text
        guard let other = first[account] else {
          first[account] = line
          continue
        }
        guard Self.account(of: line) != Self.account(of: other) else { continue }
        add(
          SysusersRules.repeatedAccount, "systemd-sysusers ignores this second line for the \(account)",
          at: name.span,
          help: "merge the two lines", related: [Label("first declared here", at: other.span)])
      }
      if isInstalled { installed = first }
    }
  }

  /// What systemd, D-Bus and logins keep in /run, or in the runtime directory of a user.
  private static let runtimeNames: Set<Substring> = [
    "systemd", "dbus", "bus", "udev", "lock", "log", "user", "utmp", "mount", "media", "shm", "credentials",
    "faillock",
  ]

  mutating func checkRuntimePaths(of units: UnitSet) {
    var named: [(unit: LoadedUnit, path: String, span: Span)] = []
    for unit in units.units where unit.hasFile && !unit.isMasked && unit.has(.readWritePaths) {
      for index in unit.indices(of: .readWritePaths) {
        let (setting, fragment) = (unit.settings[index], unit.fragment(of: index))
        guard let text = fragment.source, !text.isPartial, !placeholders.isIn(value: setting.value, of: text)
        else { continue }
        for word in UnitWords.split(setting.value, .paths).words {
          guard let path = Self.inRun(word.text), let span = fragment.span(setting, word.range) else {
            continue
          }
          named.append((unit, path, span))
        }
      }
    }
    guard !named.isEmpty else { return }
    let made: Set<Substring> = Self.runtimeDirectories(of: units)
    for (unit, path, span) in named {
      let top: Substring = path.prefix { $0 != "/" }
      // A directory of another name is most likely that of a service which this one waits for.
      let isOwn: Bool = unit.name.prefix.contains(top) || top.contains(unit.name.prefix)
      let waits: Bool = unit.values(.after).flatMap(UnitWords.plain).contains { !$0.hasSuffix(".target") }
      guard !top.isEmpty, !path.contains("%"), !top.contains("."), !Self.runtimeNames.contains(top),
        !made.contains(top), !isCreatedInOtherText(top),
        isOwn || !waits, set.paths["/run/" + top] == nil, !settings.files.created.contains("/run/" + top),
        !set.paths.keys.contains(where: {
          NameLikeness.isMisspelt(String(top), for: String($0.trimmingPrefix("/run/")))
        })
      else { continue }
      add(
        TmpfilesRules.missingPath, "nothing creates this directory, and it is gone after each boot", at: span,
        help: "remove it here and write RuntimeDirectory=\(path), or put a - before it if it may be missing",
        unit: unit.name.description)
    }
  }

  /// Returns whether a file that is not linted has a line of tmpfiles.d for a directory in /run.
  private func isCreatedInOtherText(_ name: Substring) -> Bool {
    ["d", "D", "v", "q", "Q"].contains { type in
      ["/run/", "/var/run/", "%t/"].contains { settings.isInOtherText("\(type) \($0)\(name)") }
    }
  }

  /// What follows the runtime directory in a path.
  private static func inRun(_ path: String) -> String? {
    ["/run/", "/var/run/", "%t/"].first(where: path.hasPrefix).map { String(path.dropFirst($0.count)) }
  }

  /// The names in the runtime directory that units create, listen in or mount, or that a command before a start names.
  private static func runtimeDirectories(of units: UnitSet) -> Set<Substring> {
    var paths: [String] = []
    for unit in units.units {
      for setting in unit.settings {
        let mayNamePath =
          setting.kind == .listen || setting.key == .wherePath || setting.key == .temporaryFileSystem
          || setting.key == .bindPaths
          || setting.kind == .exec
            && ["mkdir", "install"].contains { setting.value.utf8.contains(run: $0.utf8) }
        guard mayNamePath || setting.key == .runtimeDirectory else { continue }
        let words = UnitWords.names(Specifiers.expandNames(setting.value, for: unit.name) ?? setting.value)
        paths +=
          mayNamePath
          ? words.flatMap { $0.split { " :".contains($0) } }.compactMap { inRun(String($0)) } : words
      }
    }
    return Set(paths.map { $0.prefix { $0 != "/" && $0 != ":" } })
  }
}
