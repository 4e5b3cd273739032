internal import Bundles
internal import InstallerCalls

/// Checks that a NixOS system has the units, programs and users of the node that the bundle describes.
///
/// Nix patches the bundle's programs and resolves their libraries, so the copies in the bundle are not examined.
final class NixOSChecks: NodeCheck {
  /// The advice for anything that the flake would provide.
  static let deployHelp: String = "run `imagegen deploy` for this node"

  func run() throws(InstallerError) {
    try checkUsers()
    guard let requirements = manifest.nixOSRequirements else { return try checkBundledPrograms() }
    for path in requirements.programs where try isMissing(program: path) {
      addFinding(.command, "program \(path) is missing", subject: path, help: Self.deployHelp)
    }
    let index = try UnitIndex(tree, texts: [:], links: [:], excluding: [])
    for name in requirements.generatedUnits + requirements.existingUnits {
      try checkUnit(named: name, in: index)
    }
  }

  /// Checks the users that an installation would create on other systems. `FeatureChecks` covers the rest.
  private func checkUsers() throws(InstallerError) {
    let accounts = try Accounts(tree)
    for user in manifest.users where user.isMade && accounts.owner(named: user.name) == nil {
      addFinding(.account, "no user named '\(user.name)'", subject: user.name, help: Self.deployHelp)
    }
  }

  /// Checks the programs of a bundle from before 0.6.0, which names them only by their paths on other systems.
  private func checkBundledPrograms() throws(InstallerError) {
    for file in manifest.files where file.fileClass == .program {
      // NixOS has no link for a path such as /usr/bin/NAME, but has the program in its system profile.
      let profilePath = "run/current-system/sw/bin/" + NodePaths.lastComponent(of: file.path)
      guard try !tree.isExecutable(file.path), try !tree.isExecutable(profilePath) else { continue }
      addFinding(.command, "program /\(file.path) is missing", subject: file.path, help: Self.deployHelp)
    }
  }

  /// Checks that the system has a unit, and the program of each of its commands.
  private func checkUnit(named name: String, in index: UnitIndex) throws(InstallerError) {
    // A disabled unit is a link to /dev/null.
    guard let link = index.path(of: name), let path = try tree.resolved(link),
      try tree.status(path)?.kind == .file, let unit = try index.loadUnit(named: name), !unit.isMasked
    else {
      return addFinding(
        .requiredUnit, "the system has no such unit, or disables it", subject: name, help: Self.deployHelp)
    }
    var settings = UnitSettings(name: name)
    settings.addUnitFile(unit.text)
    for program in Set(Self.requiredPrograms(in: unit.text)).sorted() {
      if try isMissing(program: program) {
        addFinding(.unitProgram, "\(program) does not exist", subject: name, help: Self.deployHelp)
      } else if let line = try readInterpreterLine(of: program),
        let interpreter = try findMissingInterpreter(in: line, for: settings)
      {
        addFinding(
          .loader, "the interpreter \(interpreter) of \(program) is missing", subject: name,
          help: "add its package to the service's `packages`, and " + Self.deployHelp)
      }
    }
  }

  /// Returns the programs without which a unit fails. An empty assignment in a drop-in discards earlier commands.
  private static func requiredPrograms(in text: [UInt8]) -> [String] {
    var commands: [(key: String, value: String)] = []
    for command in UnitText.assignments(text) where UnitSettings.isCommand(command.key) {
      if command.value.isEmpty {
        commands.removeAll { $0.key == command.key }
      } else {
        commands.append(command)
      }
    }
    return commands.compactMap { command in
      let (path, isOptional) = UnitSettings.program(of: command.value)
      return isOptional || path.utf8.contains(UInt8(ascii: "%")) ? nil : path
    }
  }

  /// Returns whether the system lacks a program. Only a running system has the setuid wrappers.
  private func isMissing(program: String) throws(InstallerError) -> Bool {
    if !context.isRunningSystem, program.hasPrefix("/run/wrappers/") { return false }
    return try !hasProgram(program)
  }

  /// Returns the text after a script's `#!`, or `nil` if the path does not lead to a script.
  private func readInterpreterLine(of program: String) throws(InstallerError) -> String? {
    guard program.hasPrefix("/"), let path = try tree.resolved(program) else { return nil }
    var buffer = [UInt8](repeating: 0, count: 256)
    let count = try tree.withFile(path) { file throws(InstallerError) in
      try tree.fill(&buffer, from: file, at: 0, path)
    }
    let line = buffer.prefix(count).prefix { $0 != ASCII.newline }
    return String(decoding: line, as: UTF8.self).removingPrefix("#!")
  }
}
