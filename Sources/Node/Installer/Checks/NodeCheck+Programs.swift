internal import BundleReading
internal import Bundles
internal import InstallerCalls

extension NodeCheck {
  private static let searchPath: [String] = [
    "usr/local/sbin", "usr/local/bin", "usr/sbin", "usr/bin", "sbin", "bin", "run/current-system/sw/bin",
  ]

  /// Returns whether the node or the release has a program, given by name or by absolute path.
  func hasProgram(_ name: String) throws(InstallerError) -> Bool {
    guard name.utf8.first == ASCII.slash else {
      return try hasAnyProgram(of: Self.searchPath.map { "/\($0)/\(name)" })
    }
    let path = String(name.dropFirst())
    if inspection.purpose == .nixOSComparison { return try tree.isExecutable(path) }
    if manifest.files.contains(where: { $0.path == path && $0.mode & 0o111 != 0 }) { return true }
    if let root = manifest.files.first(where: { $0.encloses(path) }), mayBeExecutable(path, inTree: root) {
      return true
    }
    return try tree.isExecutable(path)
  }

  /// Returns whether the node or the release has at least one of the programs.
  func hasAnyProgram(of names: [String]) throws(InstallerError) -> Bool {
    for name in names where try hasProgram(name) { return true }
    return false
  }

  /// Returns the interpreter of a `#!` line if it is missing, including one that env(1) looks up.
  ///
  /// A name without a directory is in quotes.
  func findMissingInterpreter(in line: String, for unit: UnitSettings) throws(InstallerError) -> String? {
    let commandLine = UnitText.words(of: line)
    guard let interpreter = commandLine.first else { return nil }
    guard interpreter.hasPrefix("/"), try hasProgram(interpreter) else { return interpreter }
    let arguments = commandLine.dropFirst().drop { $0 == "-S" || $0.utf8.contains(UInt8(ascii: "=")) }
    // After any other option of env(1), it is not known which word is the program.
    guard interpreter.hasSuffix("/env"), let name = arguments.first, !name.hasPrefix("-") else { return nil }
    let directories = unit.variables["PATH"]?.components(separatedBy: ":") ?? []
    return try hasAnyProgram(of: directories.map { $0 + "/" + name } + [name]) ? nil : "'\(name)'"
  }

  /// Returns whether the bundled directory `root` has an executable file at the path, or a link on the way to it.
  ///
  /// It returns `true` if only the bundle's manifest is known.
  private func mayBeExecutable(_ path: String, inTree root: BundleManifest.File) -> Bool {
    guard let bundle else { return true }
    var isFound = false
    do throws(InstallerError) {
      try bundle.trees.walk(root) { entry throws(InstallerError) in
        guard !isFound, (path + "/").hasPrefix(root.path + "/" + entry.path + "/") else { return }
        if case .file(let content) = entry.kind { isFound = content.isExecutable } else { isFound = true }
      }
    } catch {
      return false
    }
    return isFound
  }
}
