internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// The checks of what a unit starts, and of the variables that it gets.
extension Inspection {
  private static let codeLoadingVariables: [String] = [
    "LD_PRELOAD", "LD_AUDIT", "LD_ORIGIN_PATH", "GCONV_PATH", "BASH_ENV",
  ]
  /// systemd sets these only for `ExecStop=` and `ExecStopPost=`.
  private static let stopVariables: [String] = ["EXIT_CODE", "EXIT_STATUS", "SERVICE_RESULT"]

  /// Checks the commands and variables of all units, and returns the settings of each.
  mutating func checkCommands(in files: PlannedFileSystem) throws(Refusal) -> [UnitSettings] {
    var pathsByUnit: [String: [String]] = [:]
    for file in manifest.files where file.path.hasPrefix(Places.units) {
      pathsByUnit[UnitSettings.unitName(ofFile: file.path), default: []].append(file.path)
    }
    var units: [UnitSettings] = []
    for name in pathsByUnit.keys.sorted() {
      let paths = pathsByUnit[name] ?? []
      var unit = UnitSettings(name: name)
      // The unit of a package has variables of its own.
      unit.hasUnknownVariables = !UnitText.isUnit(paths[0])
      for path in paths { unit.addUnitFile(texts[path] ?? []) }
      for file in unit.environmentFiles {
        try readEnvironmentFile(file, into: &unit, subject: paths[0], in: files)
      }
      let trust = try trust(for: unit, in: files)
      for path in paths {
        for (key, value) in UnitText.assignments(texts[path] ?? []) {
          if key == "Environment" { try checkVariables(in: value, subject: path, trust: trust) }
          guard UnitSettings.isCommand(key) else { continue }
          checkVariablesAreDefined(in: value, directive: key, of: unit, subject: path)
          try checkProgram(of: value, subject: path, trust: trust)
        }
      }
      units.append(unit)
    }
    return units
  }

  mutating func trust(for unit: UnitSettings, in files: PlannedFileSystem) throws(Refusal) -> PathTrust {
    if let cachedAccounts { return PathTrust(files: files, accounts: cachedAccounts, user: unit.user) }
    let accounts = try asRefusal { () throws(NodeFailure) in try Accounts(tree) }
    cachedAccounts = accounts
    return PathTrust(files: files, accounts: accounts, user: unit.user)
  }

  func hasAnyProgram(of names: [String]) throws(Refusal) -> Bool {
    try asRefusal { () throws(NodeFailure) in
      for name in names where try hasProgram(name) { return true }
      return false
    }
  }

  private mutating func readEnvironmentFile(
    _ value: String, into unit: inout UnitSettings, subject: String, in files: PlannedFileSystem
  ) throws(Refusal) {
    let path = value.removingPrefix("-") ?? value
    // The checks of secrets say whether it is there, and no command line may use its variables.
    if manifest.secrets.contains(where: { "/" + $0.path == path }) { return }
    let isPattern = path.utf8.contains { "%*?[".utf8.contains($0) }
    guard !isPattern, !manifest.host.madeFiles.contains(String(path.dropFirst())) else {
      unit.hasUnknownVariables = true
      return
    }
    let location = try files.locate(path)
    switch location.entry {
    case .bundleFile(let file):
      unit.addEnvironmentFile(try bundle?.text(of: file, limit: UnitText.limit) ?? [])
    case .hostFile:
      unit.addEnvironmentFile(
        try asRefusal { () throws(NodeFailure) in try tree.read(location.path, limit: UnitText.limit) ?? [] })
    case .treeFile:
      unit.hasUnknownVariables = true
    case .directory, .link, nil:
      if path == value { refuse(.environmentFile, "environment file \(path) does not exist", subject) }
    }
  }

  private mutating func checkVariables(in line: String, subject: String, trust: PathTrust) throws(Refusal) {
    for (name, value) in UnitSettings.variables(in: line) {
      if Self.codeLoadingVariables.contains(name) {
        refuse(.loadedCode, "Environment= sets \(name), which loads code into the service", subject)
      }
      guard name == "LD_LIBRARY_PATH" else { continue }
      for entry in UnitSettings.entries(ofLibraryPath: value) {
        guard let risk = try trust.risk(ofSearchEntry: entry, expandedTo: entry) else { continue }
        refuse(
          .loadedCode, "LD_LIBRARY_PATH has \(entry), and \(risk)", subject,
          help: "use the absolute path of a directory in the release, or of one that only root can write to")
      }
    }
  }

  private mutating func checkVariablesAreDefined(
    in command: String, directive: String, of unit: UnitSettings, subject: String
  ) {
    guard !unit.hasUnknownVariables else { return }
    let provided = UnitText.systemVariables + (directive.hasPrefix("ExecStop") ? Self.stopVariables : [])
    for name in Self.variables(command) where unit.variables[name] == nil && !provided.contains(name) {
      refuse(.variable, "${\(name)} is not defined", subject, help: "define it in the environment file")
    }
  }

  private mutating func checkProgram(of command: String, subject: String, trust: PathTrust) throws(Refusal) {
    let (program, isOptional) = UnitSettings.program(of: command)
    if PathTrust.isTemporary(program) || program.isPath(within: "/home"),
      let risk = try trust.risk(at: program)
    {
      refuse(.unitProgram, "it runs \(program), and \(risk)", subject, help: "move the program to /opt")
    }
    let hasSpecifier = program.utf8.contains(UInt8(ascii: "%"))
    guard !program.isEmpty, !isOptional, !hasSpecifier, try !hasAnyProgram(of: [program]) else { return }
    let message =
      program.hasPrefix("/") ? "\(program) does not exist" : "'\(program)' is not a program on this node"
    refuse(.unitProgram, message, subject)
  }
}
