internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Checks what each unit starts, and the variables that it gets.
final class CommandChecks: NodeCheck {
  private static let codeLoadingVariables: [String] = [
    "LD_PRELOAD", "LD_AUDIT", "LD_ORIGIN_PATH", "GCONV_PATH", "BASH_ENV",
  ]
  /// systemd sets these only for `ExecStop=` and `ExecStopPost=`.
  private static let stopVariables: [String] = ["EXIT_CODE", "EXIT_STATUS", "SERVICE_RESULT"]

  /// Checks the command lines and environment variables of the release's units, and returns the settings of each.
  func checkCommands(in files: PlannedFileSystem) throws(InstallerError) -> [UnitSettings] {
    var pathsByUnit: [String: [String]] = [:]
    for file in manifest.files where file.path.hasPrefix(NodePaths.unitDirectory) {
      pathsByUnit[UnitSettings.unitName(ofFile: file.path), default: []].append(file.path)
    }
    var units: [UnitSettings] = []
    for name in pathsByUnit.keys.sorted() {
      units.append(try checkUnit(named: name, definedAt: pathsByUnit[name] ?? [], in: files))
    }
    return units
  }

  /// Checks the commands and variables in a unit's file and drop-ins, and returns the unit's settings.
  private func checkUnit(
    named name: String, definedAt paths: [String], in files: PlannedFileSystem
  ) throws(InstallerError) -> UnitSettings {
    var unit = UnitSettings(name: name)
    // The unit of a package has variables of its own.
    unit.hasUnknownVariables = !UnitText.isUnit(paths[0])
    for path in paths { unit.addUnitFile(inspection.texts[path] ?? []) }
    for file in unit.environmentFiles {
      try readEnvironmentFile(file, into: &unit, subject: paths[0], in: files)
    }
    let trust = try inspection.pathTrust(for: unit, in: files)
    for path in paths {
      for (key, value) in UnitText.assignments(inspection.texts[path] ?? []) {
        if key == "Environment" { try checkVariables(in: value, subject: path, trust: trust) }
        guard UnitSettings.isCommand(key) else { continue }
        checkVariablesAreDefined(in: value, directive: key, of: unit, subject: path)
        try checkProgram(of: value, subject: path, trust: trust)
      }
    }
    return unit
  }

  /// Adds the variables of an `EnvironmentFile=` to a unit, or adds a finding if a required file is missing.
  private func readEnvironmentFile(
    _ value: String, into unit: inout UnitSettings, subject: String, in files: PlannedFileSystem
  ) throws(InstallerError) {
    let path = value.removingPrefix("-") ?? value
    // `CertificateChecks` reports a missing secret, and no command line may use its variables.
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
      unit.addEnvironmentFile(try tree.read(location.path, limit: UnitText.limit) ?? [])
    case .treeFile:
      unit.hasUnknownVariables = true
    case .directory, .link, nil:
      if path == value {
        addFinding(.environmentFile, "environment file \(path) does not exist", subject: subject)
      }
    }
  }

  /// Checks that an `Environment=` line neither injects code nor sets an unsafe library search path.
  private func checkVariables(in line: String, subject: String, trust: PathTrust) throws(InstallerError) {
    for (name, value) in UnitSettings.variables(in: line) {
      if Self.codeLoadingVariables.contains(name) {
        addFinding(
          .loadedCode, "Environment= sets \(name), which loads code into the service", subject: subject)
      }
      guard name == "LD_LIBRARY_PATH" else { continue }
      for entry in UnitSettings.entries(ofLibraryPath: value) {
        guard let risk = try trust.risk(ofSearchEntry: entry, expandedTo: entry) else { continue }
        addFinding(
          .loadedCode, "LD_LIBRARY_PATH has \(entry), and \(risk)", subject: subject,
          help: "use the absolute path of a directory in the release, or of one that only root can write to")
      }
    }
  }

  /// Checks that the unit or systemd defines each `${NAME}` in a command line.
  private func checkVariablesAreDefined(
    in command: String, directive: String, of unit: UnitSettings, subject: String
  ) {
    guard !unit.hasUnknownVariables else { return }
    let provided = UnitText.systemVariables + (directive.hasPrefix("ExecStop") ? Self.stopVariables : [])
    for name in Self.variableNames(in: command) where unit.variables[name] == nil && !provided.contains(name)
    {
      addFinding(
        .variable, "${\(name)} is not defined", subject: subject, help: "define it in the environment file")
    }
  }

  /// Checks that the program of a command line exists, and is not in an unsafe temporary or home directory.
  private func checkProgram(of command: String, subject: String, trust: PathTrust) throws(InstallerError) {
    let (program, isOptional) = UnitSettings.program(of: command)
    if PathTrust.isTemporary(program) || program.isPath(within: "/home"),
      let risk = try trust.risk(at: program)
    {
      addFinding(
        .unitProgram, "it runs \(program), and \(risk)", subject: subject, help: "move the program to /opt")
    }
    let hasSpecifier = program.utf8.contains(UInt8(ascii: "%"))
    guard !program.isEmpty, !isOptional, !hasSpecifier, try !hasAnyProgram(of: [program]) else { return }
    let message =
      program.hasPrefix("/") ? "\(program) does not exist" : "'\(program)' is not a program on this node"
    addFinding(.unitProgram, message, subject: subject)
  }

  /// Returns the names of the variables that a command line uses as `${NAME}`. `$$` is a literal dollar sign.
  static func variableNames(in command: String) -> [String] {
    let dollar = UInt8(ascii: "$")
    let bytes = Array(command.utf8)
    var names: [String] = []
    var index = 0
    while index + 1 < bytes.count {
      if bytes[index] == dollar, bytes[index + 1] == dollar {
        index += 2
      } else if bytes[index] == dollar, bytes[index + 1] == UInt8(ascii: "{"),
        let end = bytes[index...].firstIndex(of: UInt8(ascii: "}"))
      {
        names.append(String(decoding: bytes[(index + 2)..<end], as: UTF8.self))
        index = end
      } else {
        index += 1
      }
    }
    return names
  }
}
