internal import InstallerCalls

/// Works out what ld.so(8) would load for a program. It runs nothing, whereas ldd(1) may run the program.
struct DynamicLoader {
  /// The program, or a library that it loads.
  final class Object {
    let location: PlannedFileSystem.Location
    /// The headers, or `nil` if the file was too large to read.
    let file: ELFFile?
    /// The object that first asked for this one, or `nil` for the program.
    let requester: Object?
    /// The value of `$ORIGIN`. For a library, links in the path by which it was found are not resolved.
    fileprivate let origin: String
    fileprivate var names: [String]
    /// Whether this is the host's copy of a library that the active release ships itself.
    fileprivate(set) var replacesShippedLibrary: Bool = false

    /// The entries of its RUNPATH or RPATH, as they are written.
    var searchPath: [String] {
      guard let text = file?.runpath ?? file?.rpath, !text.isEmpty else { return [] }
      return text.components(separatedBy: ":")
    }

    init(_ file: ELFFile?, at location: PlannedFileSystem.Location, foundAt path: String, requester: Object?)
    {
      self.file = file
      self.location = location
      self.requester = requester
      origin = NodePaths.parent(of: path)
      names = file?.soname.map { [$0] } ?? []
    }
  }

  /// A reason why the program does not start.
  struct Failure {
    enum Cause {
      case missing
      case notALibrary(path: String)
      case missingVersion(String)
    }

    let library: String
    let requester: Object
    let cause: Cause
  }

  /// The program and its libraries, in the order of loading.
  private(set) var objects: [Object]
  private(set) var failures: [Failure] = []
  private let unit: UnitSettings
  private let system: SystemLibraries
  private let reader: ProgramReader
  private var builtInDirectories: [String]

  /// Resolves all libraries of a program in a unit's environment, and records those that would fail to load.
  init(
    loading program: Object, in unit: UnitSettings, system: SystemLibraries, reader: ProgramReader
  ) throws(InstallerError) {
    objects = [program]
    self.unit = unit
    self.system = system
    self.reader = reader
    builtInDirectories = system.builtInDirectories
    if let interpreter = program.file?.interpreter {
      // A loader that is not Debian's, such as that of Nix or musl, has its C library beside it.
      builtInDirectories.insert("/" + NodePaths.parent(of: try reader.files.locate(interpreter).path), at: 0)
    }
    var index = 0
    while index < objects.count {
      for name in objects[index].file?.neededLibraries ?? [] {
        try loadLibrary(named: name, for: objects[index])
      }
      index += 1
    }
  }

  /// Returns the absolute path for a library search directory, with `$ORIGIN`, `$LIB` and `$PLATFORM` replaced.
  func expand(_ entry: String, for object: Object) -> String {
    let values = [
      ("ORIGIN", object.origin), ("LIB", system.libraryDirectory), ("PLATFORM", system.architecture),
    ]
    let parts = entry.components(separatedBy: "$")
    var path = parts[0]
    for part in parts.dropFirst() {
      var expansion = "$" + part
      for (name, value) in values {
        if let rest = part.removingPrefix(name) ?? part.removingPrefix("{\(name)}") {
          expansion = value + rest
        }
      }
      path += expansion
    }
    return path.hasPrefix("/") ? path : unit.workingDirectory + "/" + path
  }

  /// Resolves a library unless it is already loaded, and records a failure for each symbol version that it lacks.
  private mutating func loadLibrary(named name: String, for requester: Object) throws(InstallerError) {
    var library = objects.first { $0.names.contains(name) }
    if library == nil { library = try search(for: name, requester: requester) }
    // The loader only warns about a library that has no versions at all.
    guard let defined = library?.file?.definedVersions, !defined.isEmpty else { return }
    for version in requester.file?.neededVersions ?? []
    where version.library == name && !defined.contains(version.name) {
      failures.append(Failure(library: name, requester: requester, cause: .missingVersion(version.name)))
    }
  }

  /// Finds the first suitable file for a library and adds it to `objects`, or records a failure and returns `nil`.
  private mutating func search(for name: String, requester: Object) throws(InstallerError) -> Object? {
    var wasShipped = false
    for path in candidatePaths(for: name, requester: requester) {
      let location = try reader.files.locate(path)
      guard location.entry != nil else {
        wasShipped = wasShipped || reader.files.isProvidedByActiveRelease(path)
        continue
      }
      var file: ELFFile?
      switch try reader.format(of: location) {
      case .elf(let headers) where headers.machine == system.machine: file = headers
      case .elf, .elf32: continue
      case .notRead: break
      case .damagedELF, .script, .other:
        failures.append(
          Failure(library: name, requester: requester, cause: .notALibrary(path: location.path)))
        return nil
      }
      let loaded = objects.first { $0.location.path == location.path }
      let library = loaded ?? Object(file, at: location, foundAt: path, requester: requester)
      if loaded == nil { objects.append(library) }
      library.names.append(name)
      if wasShipped, case .hostFile = location.entry { library.replacesShippedLibrary = true }
      return library
    }
    failures.append(Failure(library: name, requester: requester, cause: .missing))
    return nil
  }

  /// Returns the paths that the loader tries for a library, in order.
  private func candidatePaths(for name: String, requester: Object) -> [String] {
    if name.utf8.contains(ASCII.slash) { return [expand(name, for: requester)] }
    if let interpreter = objects[0].file?.interpreter, NodePaths.lastComponent(of: interpreter) == name {
      return [interpreter]
    }
    let ownPaths = searchDirectories(of: requester).flatMap { directory in
      system.subdirectories.map { directory + $0 + name }
    }
    let systemPaths = system.cachedPaths(of: name) + builtInDirectories.map { $0 + "/" + name }
    if requester.file?.usesSystemDirectories == true { return ownPaths + systemPaths }
    return ownPaths + systemPaths.filter { path in !builtInDirectories.contains { path.isPath(within: $0) } }
  }

  /// Returns the directories of RPATH, `LD_LIBRARY_PATH` and RUNPATH that apply to an object, in the loader's order.
  private func searchDirectories(of requester: Object) -> [String] {
    let environmentDirectories = unit.libraryPath.map { expand($0, for: objects[0]) }
    guard requester.file?.runpath == nil else {
      return environmentDirectories + requester.searchPath.map { expand($0, for: requester) }
    }
    var inherited: [String] = []
    var next: Object? = requester
    while let object = next {
      if object.file?.runpath == nil { inherited += object.searchPath.map { expand($0, for: object) } }
      next = object.requester
    }
    return inherited + environmentDirectories
  }
}
