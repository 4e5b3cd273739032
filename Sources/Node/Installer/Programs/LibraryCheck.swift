internal import Bundles
internal import InstallerCalls

/// Reports the libraries that a program would not find, and the directories where others could plant one.
struct LibraryCheck {
  struct Finding {
    enum Severity {
      case error
      /// Installers before 0.5.0 accepted this, so it is a warning unless the bundle asks for more.
      case errorIfStrict
      case warning
    }

    let error: InstallerError
    let severity: Severity
  }

  let loader: DynamicLoader
  let unit: UnitSettings
  let system: SystemLibraries
  let trust: PathTrust
  /// Whether another program starts this one, and may give it a search path.
  let hasLauncher: Bool

  /// Returns a finding for each unsafe library path, and for each library that would fail to load or was dropped.
  func findings() throws(InstallerError) -> [Finding] {
    var findings: [Finding] = []
    for object in loader.objects { findings += try unsafePathFindings(for: object) }
    for failure in loader.failures { findings.append(try finding(for: failure)) }
    return findings + loader.objects.filter { $0.replacesShippedLibrary }.map { warning(forHostCopy: $0) }
  }

  /// Returns the warning that the host's copy of a library takes the place of one that the release no longer ships.
  private func warning(forHostCopy library: DynamicLoader.Object) -> Finding {
    let error = InstallerError(
      rule: .library,
      "it will load the host's /\(library.location.path), as the release no longer ships that library",
      help: "ship the library again, unless the host's copy is meant")
    return Finding(error: error, severity: .warning)
  }

  /// Returns a finding for each entry of an object's search path, and for a library's own file, that others can change.
  private func unsafePathFindings(for object: DynamicLoader.Object) throws(InstallerError) -> [Finding] {
    let isProgram = object.requester == nil
    var findings: [Finding] = []
    for entry in object.searchPath + (isProgram ? unit.libraryPath : []) {
      let path = loader.expand(entry, for: object)
      guard let risk = try trust.risk(ofSearchEntry: entry, expandedTo: path) else { continue }
      let subject = isProgram ? "it" : displayPath(for: object.location.path)
      let error = InstallerError(
        rule: .librarySearch, "\(subject) loads libraries from \(entry.isEmpty ? path : entry), and \(risk)",
        help: "ship the libraries with the program and use $ORIGIN, or let only root write to that directory")
      let isCertain = isProgram && object.searchPath.contains(entry) && Self.isObviouslyUnsafe(entry)
      findings.append(Finding(error: error, severity: isCertain ? .error : .errorIfStrict))
    }
    if !isProgram, let risk = try trust.risk(at: "/" + object.location.path) {
      let error = InstallerError(
        rule: .librarySearch, "it loads \(displayPath(for: object.location.path)), and \(risk)",
        help: "ship that library with the program, or let only root write to it")
      findings.append(Finding(error: error, severity: .errorIfStrict))
    }
    return findings
  }

  /// Returns whether an entry of a program's search path looks unsafe from its text alone.
  ///
  /// Installers before 0.5.0 also rejected these entries, so they are errors even without a strict library search.
  private static func isObviouslyUnsafe(_ entry: String) -> Bool {
    PathTrust.isRelative(entry) || PathTrust.isTemporary(entry) || entry.isPath(within: "/home")
      || entry.components(separatedBy: "/").contains("..")
  }

  /// Returns the message, advice and severity for a library that would fail to load.
  private func finding(for failure: DynamicLoader.Failure) throws(InstallerError) -> Finding {
    let name = failure.library
    let isDirect = failure.requester.requester == nil
    let library =
      "library " + name
      + (isDirect ? "" : ", which \(displayPath(for: failure.requester.location.path)) needs,")
    let isShipped = try trust.files.shipsFile(named: name)
    var severity: Finding.Severity = isDirect ? .error : .errorIfStrict
    var error = InstallerError(
      rule: .library, "\(library) is missing",
      help: "install the package that contains it, or ship it with the program")
    switch failure.cause {
    case .missingVersion(let version):
      error = InstallerError(
        rule: .symbols, "\(library) has no symbol version \(version)",
        help: "build the program on a system no newer than this one")
    case .notALibrary(let path):
      error = error.replacing(
        message: "\(library) would be \(displayPath(for: path)), which is damaged or not a library",
        help: "replace or remove that file")
      severity = .errorIfStrict
    case .missing:
      if let directory = try system.installationDirectory(of: name) {
        error = error.replacing(
          message: "\(library) is in \(directory), but the dynamic loader does not take it from there",
          help: "run `ldconfig` on the node, or set LD_LIBRARY_PATH in the service's `environment`")
        severity = .errorIfStrict
      } else if isShipped {
        error = error.replacing(
          message: "\(library) is in the bundle, but outside the search path or for another architecture",
          help: "set LD_LIBRARY_PATH to its directory in the service's `environment`")
      }
    }
    let mayHaveOtherPath = hasLauncher || unit.hasUnknownVariables
    return Finding(error: error, severity: mayHaveOtherPath && isShipped ? .warning : severity)
  }

  /// Returns the absolute path for a message. A release's file is shown where it is installed, such as /opt/app/run.
  private func displayPath(for path: String) -> String { "/" + (trust.files.profilePath(of: path) ?? path) }
}
