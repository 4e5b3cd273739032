internal import Bundles
internal import InstallerCalls

/// Reports the libraries that a program would not find, and the places where others could plant one.
struct LibraryCheck {
  struct Finding {
    enum Strictness {
      case refuses
      /// Installers before 0.5.0 accepted this, so it is a warning unless the bundle asks for more.
      case refusesIfStrict
      case warns
    }

    let error: InstallerError
    let strictness: Strictness
  }

  let loader: DynamicLoader
  let unit: UnitSettings
  let system: SystemLibraries
  let trust: PathTrust
  /// Whether another program starts this one, and may give it a search path.
  let hasLauncher: Bool

  func findings() throws(InstallerError) -> [Finding] {
    var findings: [Finding] = []
    for object in loader.objects { findings += try unsafePaths(of: object) }
    for failure in loader.failures { findings.append(try finding(for: failure)) }
    return findings
  }

  private func unsafePaths(of object: DynamicLoader.Object) throws(InstallerError) -> [Finding] {
    let isProgram = object.requester == nil
    var findings: [Finding] = []
    for entry in object.searchPath + (isProgram ? unit.libraryPath : []) {
      let path = loader.expand(entry, for: object)
      guard let risk = try trust.risk(ofSearchEntry: entry, expandedTo: path) else { continue }
      let subject = isProgram ? "it" : displayed(object.location.path)
      let error = InstallerError(
        rule: .librarySearch, "\(subject) loads libraries from \(entry.isEmpty ? path : entry), and \(risk)",
        help: "ship the libraries with the program and use $ORIGIN, or let only root write to that directory")
      let isCertain = isProgram && object.searchPath.contains(entry) && Self.wasAlwaysRefused(entry)
      findings.append(Finding(error: error, strictness: isCertain ? .refuses : .refusesIfStrict))
    }
    if !isProgram, let risk = try trust.risk(at: "/" + object.location.path) {
      let error = InstallerError(
        rule: .librarySearch, "it loads \(displayed(object.location.path)), and \(risk)",
        help: "ship that library with the program, or let only root write to it")
      findings.append(Finding(error: error, strictness: .refusesIfStrict))
    }
    return findings
  }

  /// Earlier installers judged an entry of a program's own search path by its text alone.
  private static func wasAlwaysRefused(_ entry: String) -> Bool {
    PathTrust.isRelative(entry) || PathTrust.isTemporary(entry) || entry.isPath(within: "/home")
      || entry.components(separatedBy: "/").contains("..")
  }

  private func finding(for failure: DynamicLoader.Failure) throws(InstallerError) -> Finding {
    let name = failure.library
    let isDirect = failure.requester.requester == nil
    let library =
      "library " + name + (isDirect ? "" : ", which \(displayed(failure.requester.location.path)) needs,")
    let isShipped = try trust.files.shipsFile(named: name)
    var strictness: Finding.Strictness = isDirect ? .refuses : .refusesIfStrict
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
        message: "\(library) would be \(displayed(path)), which is damaged or not a library",
        help: "replace or remove that file")
      strictness = .refusesIfStrict
    case .missing:
      if let directory = try system.installationDirectory(of: name) {
        error = error.replacing(
          message: "\(library) is in \(directory), but the dynamic loader does not take it from there",
          help: "run `ldconfig` on the node, or set LD_LIBRARY_PATH in the service's `environment`")
        strictness = .refusesIfStrict
      } else if isShipped {
        error = error.replacing(
          message: "\(library) is in the bundle, but outside the search path or for another architecture",
          help: "set LD_LIBRARY_PATH to its directory in the service's `environment`")
      }
    }
    let mayHaveOtherPath = hasLauncher || unit.hasUnknownVariables
    return Finding(error: error, strictness: mayHaveOtherPath && isShipped ? .warns : strictness)
  }

  private func displayed(_ path: String) -> String { "/" + (trust.files.profilePath(of: path) ?? path) }
}
