internal import Bundles
internal import InstallerCalls

/// Checks the release's programs against the node that is to run them.
final class ProgramChecks: NodeCheck {
  /// A file of the release, and the unit in whose environment it will run.
  private struct Launch {
    let path: String
    let location: PlannedFileSystem.Location
    let unit: UnitSettings
    /// Whether the unit starts another program, such as a script, which may start this one.
    var hasLauncher: Bool = false

    /// Whether the manifest calls it a program. Installers before 0.5.0 checked no other file.
    var isDeclared: Bool {
      if case .bundleFile(let file) = location.entry { file.fileClass == .program } else { false }
    }
  }

  /// This is read when the first program needs it.
  private var systemLibraries: SystemLibraries?

  /// Checks that the node can start each program of the release: its interpreter, libraries and processor.
  func checkPrograms(of units: [UnitSettings], reader: ProgramReader) throws(InstallerError) {
    for launch in try findLaunches(by: units, in: reader.files) {
      switch try reader.format(of: launch.location) {
      // A vendor's archive may have helpers for several platforms, of which its launcher picks one.
      case .elf32 where launch.hasLauncher:
        break
      case .elf(let file) where !file.isLibrary:
        if launch.hasLauncher, file.machine != (try loadSystemLibraries().machine) { continue }
        try checkMachine(of: file, for: launch)
        try checkLibraries(of: file, for: launch, reader: reader)
      case .elf32, .damagedELF:
        report(InstallerError(rule: .loader, "not a 64-bit ELF file, or damaged"), for: launch)
      case .script(let line):
        try checkInterpreter(in: line, for: launch)
      case .elf, .notRead, .other:
        break
      }
    }
  }

  /// Returns the release's files that the units start, followed by its other programs, each with its unit's settings.
  private func findLaunches(
    by units: [UnitSettings], in files: PlannedFileSystem
  ) throws(InstallerError) -> [Launch] {
    var launches: [Launch] = []
    for unit in units {
      for program in unit.programs where program.hasPrefix("/") {
        let location = try files.locate(program)
        guard let path = files.profilePath(of: location.path) else { continue }
        launches.append(Launch(path: path, location: location, unit: unit))
      }
    }
    let startedPaths = Set(launches.map { $0.path })
    let table = UnitTable(manifest.units)
    for file in manifest.files where file.fileClass == .program && !startedPaths.contains(file.path) {
      let readers = table.readers(of: file.path)
      let unit = units.first { readers.contains($0.name) }
      launches.append(
        Launch(
          path: file.path, location: try files.locate(file.path), unit: unit ?? UnitSettings(),
          hasLauncher: unit != nil))
    }
    return launches
  }

  /// Checks that the interpreter in a script's `#!` line exists, including one that env(1) looks up.
  private func checkInterpreter(in line: String, for launch: Launch) throws(InstallerError) {
    guard let interpreter = try findMissingInterpreter(in: line, for: launch.unit) else { return }
    report(InstallerError(rule: .loader, "its interpreter \(interpreter) is missing"), for: launch)
  }

  /// Checks that the node has the architecture, processor level and dynamic loader that a program needs.
  private func checkMachine(of file: ELFFile, for launch: Launch) throws(InstallerError) {
    let system = try loadSystemLibraries()
    if file.machine != system.machine {
      report(InstallerError(rule: .loader, "built for another architecture (\(file.machine))"), for: launch)
    }
    let level = system.processorLevel
    if level > 0, file.processorLevel > level {
      let message = "it needs x86-64-v\(file.processorLevel), but this processor is x86-64-v\(level)"
      report(InstallerError(rule: .processor, message, help: "compile it for x86-64-v\(level)"), for: launch)
    }
    guard let interpreter = file.interpreter else { return }
    if manifest.isForNixOS, !interpreter.hasPrefix("/nix/store/") {
      let message = "NixOS cannot run programs that use \(interpreter)"
      report(
        InstallerError(rule: .loader, message, help: "link it statically, or build it with Nix"), for: launch)
    } else if try !hasAnyProgram(of: [interpreter]) || !interpreter.hasPrefix("/") {
      report(InstallerError(rule: .loader, "its dynamic loader \(interpreter) is missing"), for: launch)
    }
  }

  /// Checks that a program would find all its shared libraries, and only at safe paths.
  private func checkLibraries(
    of file: ELFFile, for launch: Launch, reader: ProgramReader
  ) throws(InstallerError) {
    let system = try loadSystemLibraries()
    let program = DynamicLoader.Object(
      file, at: launch.location, foundAt: "/" + launch.location.path, requester: nil)
    let check = LibraryCheck(
      loader: try DynamicLoader(loading: program, in: launch.unit, system: system, reader: reader),
      unit: launch.unit, system: system, trust: try inspection.pathTrust(for: launch.unit, in: reader.files),
      hasLauncher: launch.hasLauncher)
    for finding in try check.findings() {
      report(finding.error, for: launch, severity: finding.severity)
    }
  }

  /// Returns the node's library configuration, which is read on the first call.
  private func loadSystemLibraries() throws(InstallerError) -> SystemLibraries {
    if let systemLibraries { return systemLibraries }
    let loaded = try SystemLibraries(tree, architecture: manifest.target.architecture)
    systemLibraries = loaded
    return loaded
  }

  /// Records a problem of a program once, as a finding or a warning, depending on its severity and on the manifest.
  private func report(
    _ error: InstallerError, for launch: Launch, severity: LibraryCheck.Finding.Severity = .error
  ) {
    let finding = error.replacing(subject: launch.path)
    guard !inspection.findings.contains(finding), !inspection.warnings.contains(finding) else { return }
    let isError =
      manifest.hasStrictLibrarySearch ? severity != .warning : severity == .error && launch.isDeclared
    if isError { inspection.findings.append(finding) } else { inspection.warnings.append(finding) }
  }
}
