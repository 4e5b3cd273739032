internal import Diagnostics
internal import Host
internal import SystemdUnits
internal import UnitGraphs

/// Reads directories of units as systemd does (systemd.unit(5), "Unit File Load Path"). A link between unit directories
/// gives a unit another name; one that leads anywhere else is the unit itself, as `systemctl link` makes it.
struct UnitReader {
  private(set) var entries: [UnitFolderEntry] = []
  private(set) var registry: SourceRegistry
  /// The files that links lead to, as this machine opens them.
  private(set) var linkedFiles: [SourceID: String] = [:]
  /// Files of other programs, and links as text to nothing, by their place.
  private(set) var foreign: Set<String> = []
  /// What generators make: known to the others, and nobody's to lint.
  private(set) var made: Set<SourceID> = []
  /// Init scripts, whose entries are the services that systemd would make of them.
  private(set) var scripts: Set<SourceID> = []
  /// Further sources of units that there is a source of already.
  private(set) var alternatives: [Alternative] = []
  /// Drop-ins that get another name when they are installed, and tables that cannot be read.
  private(set) var leftOut: [LeftOut] = []
  /// The names under which files are installed, by their place.
  private let installedAs: [String: [String]]
  /// The entries of the directory that another reader has taken.
  private let taken: Set<String>
  private let root: String?
  private let searchPath: [String]
  private var paths: RootPaths
  /// The unit directories of the root.
  private var searched: Set<String> = []
  /// Units of other directories that links of this one name.
  private var linkedUnits: [(name: String, path: String)] = []

  private var waiting: [(file: Source, shown: String)] = []

  /// One of several files that may become the same unit.
  struct Alternative {
    let entry: UnitFolderEntry
    /// Whether the unit that a build made of it is there.
    let isBuilt: Bool
  }

  /// A file that becomes a unit or a drop-in of another name.
  private struct Source {
    let name: String
    let installed: String
    let bytes: [UInt8]
    var isTemplate: Bool = true
    var isBuilt: Bool
  }

  private struct Directory {
    /// As the user names it.
    let shown: String
    /// Inside the root, all links followed.
    let place: String
    var layer = 0
    /// The name of the unit's directory that this is, with a slash: `a.service.d/`.
    var part = ""
    var names = UnitSourceNames.asInstalled

    func shown(_ name: String) -> String { shown == "." ? name : shown + (shown == "/" ? "" : "/") + name }
  }

  /// More files and links than a host has below its unit folders.
  private static let maximum = 1_000_000
  /// systemd refuses larger ones as well (conf-parser.c).
  static let maximumBytes = 1 << 20
  /// The layer of units that are only known because links name them: any other directory's count for more.
  static let linkedLayer = UnitSearchPath.system.count

  /// The layer of services that are made of other files: a unit file of that name counts for more.
  static let madeLayer = linkedLayer - 1

  /// The layer of what generators write, which comes after /etc and before /usr.
  private static let generatorLayer: Int = UnitSearchPath.system.firstIndex(of: "/run/systemd/generator") ?? 0

  /// With a root, links are followed inside it.
  init(
    _ registry: SourceRegistry, root: String? = nil, isOfUsers: Bool = false,
    installedAs: [String: [String]] = [:], taken: Set<String> = []
  ) {
    self.taken = taken
    self.registry = registry
    self.installedAs = installedAs
    searchPath = isOfUsers ? UnitSearchPath.user : UnitSearchPath.system
    self.root = root.map(WorkingFolder.trimmed)
    paths = RootPaths(root: root ?? "/")
  }

  /// Reads the unit directories of the root.
  mutating func readRoot() throws(HostError) {
    guard let root else { return }
    let places = searchPath.map { paths.place(of: $0) }
    searched = Set(searchPath + places.compactMap { try? $0.get().path })
    var known: Set<String> = []
    for (layer, (path, place)) in zip(searchPath, places).enumerated() {
      let shown = (root == "/" ? "" : root) + path
      switch place {
      // A merged /usr has one directory by two names.
      case .success(let place) where place.kind == .directory && known.insert(place.path).inserted:
        let first = entries.count
        try read(Directory(shown: shown, place: place.path, layer: layer))
        // Nobody wrote those of generators and of running programs.
        if path.hasPrefix("/run/systemd/generator") || path == "/run/systemd/transient" {
          made.formUnion(entries[first...].map(\.source))
        }
      case .failure(.dangling(let target)):
        take(.danglingLink(target: paths.host(target)), String(path.dropFirst()), shown: shown, layer: layer)
      case .success, .failure: break
      }
    }
    guard searchPath == UnitSearchPath.system, !entries.isEmpty else { return }
    readScripts(shown: (root == "/" ? "" : root) + GeneratedUnits.scriptDirectory)
  }

  /// Reads one directory of units whose links lead where they say, as those of a built NixOS system do.
  mutating func readInstalled(_ shown: String, place: String) throws(HostError) {
    searched = [place]
    try read(Directory(shown: shown, place: place))
  }

  /// Reads the fstab and the crypttab of a directory, from which systemd's generators make units.
  mutating func readTables(in shown: String, place: String, systemdVersion: SystemdVersion) {
    let directory = Directory(shown: shown, place: place)
    for table in MountTable.allCases {
      let found = paths.place(of: place + "/" + table.fileName)
      if case .failure(.missing) = found { continue }
      if case .success(let file) = found, file.kind != .file { continue }
      guard case .success(let file) = found,
        let bytes = try? HostFile.read(paths.host(file.path), limit: Self.maximumBytes), !bytes.contains(0)
      else {
        leftOut.append(LeftOut(directory.shown(table.fileName), .unreadable))
        continue
      }
      var entry = UnitFolderEntry(
        path: table.rawValue, content: .file(bytes),
        source: registry.register(directory.shown(table.fileName)),
        layer: Self.generatorLayer)
      entry.systemdVersion = systemdVersion
      entries.append(entry)
      if file.path != place + "/" + table.fileName { linkedFiles[entry.source] = paths.host(file.path) }
    }
  }

  /// Takes the services that are made of the root's init scripts, unless a unit file has their name.
  private mutating func readScripts(shown: String) {
    guard case .success(let place) = paths.place(of: GeneratedUnits.scriptDirectory),
      let open = try? HostFolder(paths.host(place.path)),
      let files = try? open.list()
    else { return }
    var known = Set(entries.map(\.path))
    for file in files where file.kind == .file {
      guard ((try? open.read(file.name, limit: Self.maximumBytes)) ?? []).starts(with: "#!".utf8),
        let service = GeneratedUnits.service(ofScript: file.name),
        known.insert(service.name.description).inserted
      else { continue }
      take(
        .file(service.text), service.name.description, shown: shown + "/" + file.name, layer: Self.madeLayer)
      if let source = entries.last?.source { scripts.insert(source) }
    }
  }

  /// Reads a directory that is in no root. Units that its links name are read along, for they are there.
  mutating func read(_ shown: String, place: String) throws(HostError) {
    try read(Directory(shown: shown, place: place, names: UnitSourceNames(in: place)))
    let own = Set(entries.map(\.path))
    for (name, path) in linkedUnits where !own.contains(name) {
      guard let unit = UnitName(name), !StockKnowledge.standard.has(unit),
        case .success(let place) = paths.place(of: path), place.kind == .file
      else { continue }
      // What nobody asked about may be unreadable.
      guard let bytes = try? HostFile.read(paths.host(place.path), limit: Self.maximumBytes) else { continue }
      take(.file(bytes), name, shown: path, layer: Self.linkedLayer)
    }
  }

  private mutating func read(_ directory: Directory) throws(HostError) {
    let open = try HostFolder(root == nil ? directory.shown : paths.host(directory.place))
    var sources: [Source] = []
    let listed = try open.list()
    for entry in listed where !directory.part.isEmpty || !taken.contains(entry.name) {
      guard entries.count < Self.maximum else {
        throw HostError(operation: "read all of", path: directory.shown, errno: 27)
      }
      switch entry.kind {
      case .directory:
        try readPart(entry.name, place: directory.place + "/" + entry.name, of: directory)
      case .link:
        try readLink(entry.name, target: open.target(of: entry.name), in: directory)
      case .file:
        let isTop = directory.part.isEmpty
        // What is beside units may be anything, also too large or unreadable.
        func optionalText() -> [UInt8] { (try? open.read(entry.name, limit: Self.maximumBytes)) ?? [] }
        if !installedAs.isEmpty, let names = installedAs[directory.place + "/" + entry.name] {
          let text: [UInt8] = try open.read(entry.name, limit: Self.maximumBytes)
          let isBuilt: Bool = UnitSourceNames.hasTemplateSuffix(entry.name)
          sources += names.map {
            Source(
              name: entry.name, installed: $0, bytes: text,
              isTemplate: isBuilt || TemplateText.isTemplate(text),
              isBuilt: isBuilt)
          }
        } else if root == nil, isTop, let variant = UnitSourceNames.variant(entry.name) {
          // Code, logs and texts about units have such names too.
          let text = optionalText()
          if FileContents.startsUnit(text), variant.isBuilt || !FileContents.isDropIn(text, for: variant.unit)
          {
            let installed: String = directory.names.installed(variant.unit.description)
            sources.append(
              Source(name: entry.name, installed: installed, bytes: text, isBuilt: variant.isBuilt))
          }
        } else if root == nil, directory.part.hasSuffix(".d/"),
          let name = UnitSourceNames.dropIn(ofTemplate: entry.name)
        {
          // What a build made of it counts instead.
          guard !listed.contains(where: { $0.name == name }) else { continue }
          let text = try open.read(entry.name, limit: Self.maximumBytes)
          let source = registry.register(directory.shown(entry.name))
          entries.append(
            UnitFolderEntry(
              path: directory.part + name, content: .file(text), source: source, isTemplate: true,
              isBuilt: true))
        } else if root == nil, directory.part.hasSuffix(".d/"), UnitSourceNames.isVariantOfDropIn(entry.name)
        {
          leftOut.append(LeftOut(directory.shown(entry.name), .unnamed))
        } else if isTop
          ? UnitName(entry.name) != nil : UnitSearch.isPartOfUnit(String(directory.part.dropLast()))
        {
          do throws(HostError) {
            try take(open.read(entry.name, limit: Self.maximumBytes), entry.name, in: directory)
          } catch {
            // Swap files have the suffix of their units.
            guard root == nil, error.isLackOfSpace, entry.name.hasSuffix(".swap") else { throw error }
          }
        } else {
          let isOfInterest = !isTop || UnitName.resembled(by: entry.name) != nil
          try take(isOfInterest ? optionalText() : [], entry.name, in: directory)
        }
      case .other: break
      }
    }
    // Those of a drop-in directory wait for its parent's, so that a file of the same name is known by then.
    waiting += sources.map { ($0, directory.shown($0.name)) }
    if directory.part.isEmpty { takeSources() }
  }

  private mutating func takeSources() {
    guard !waiting.isEmpty else { return }
    let units: Set<String> = Set(entries.map(\.path))
    var known: Set<String> = units
    // A file that is installed under several names is one source.
    var identities: [String: SourceID] = [:]
    for (file, shown) in waiting.sorted(by: { $0.shown < $1.shown }) {
      let source = identities[shown] ?? registry.register(shown)
      identities[shown] = source
      let entry: UnitFolderEntry = UnitFolderEntry(
        path: file.installed, content: .file(file.bytes), source: source,
        isTemplate: file.isTemplate, isBuilt: file.isBuilt)
      if known.insert(file.installed).inserted {
        entries.append(entry)
      } else {
        alternatives.append(.init(entry: entry, isBuilt: file.isBuilt && units.contains(file.installed)))
      }
    }
    waiting = []
  }

  /// Reads a directory in a unit directory if it belongs to a unit.
  private mutating func readPart(_ name: String, place: String, of directory: Directory) throws(HostError) {
    guard directory.part.isEmpty, Self.isPart(name) else { return }
    try read(
      Directory(shown: directory.shown(name), place: place, layer: directory.layer, part: name + "/"))
  }

  private static func isPart(_ name: String) -> Bool {
    [".d", ".wants", ".requires", ".upholds"].contains { name.hasSuffix($0) }
  }

  /// Takes a file. In a root systemd reads it, whatever is in it.
  private mutating func take(_ bytes: [UInt8], _ name: String, in directory: Directory) throws(HostError) {
    guard root == nil, directory.part.isEmpty, UnitName(name) != nil else {
      return take(.file(bytes), name, in: directory)
    }
    switch FileContents(bytes) {
    case .unit: take(.file(bytes), name, in: directory)
    case .foreign: foreign.insert(directory.place + "/" + name)
    case .link("/dev/null"): take(.link(target: "/dev/null"), name, in: directory)
    case .link(let target):
      guard let found = try linked(target, from: directory.place), FileContents(found.bytes) != .foreign
      else {
        foreign.insert(directory.place + "/" + name)
        return
      }
      take(.file(found.bytes), name, in: directory)
      if let source = entries.last?.source { linkedFiles[source] = found.path }
    }
  }

  /// The file that a link as text leads to, which may hold another one.
  private mutating func linked(
    _ target: String, from directory: String
  ) throws(HostError) -> (path: String, bytes: [UInt8])? {
    var (target, directory) = (target, directory)
    for _ in 0..<8 {
      let end = paths.target(of: target, in: directory)
      guard case .success(let place) = paths.place(of: end.directory + "/" + end.name), place.kind == .file
      else {
        return nil
      }
      let bytes = try HostFile.read(place.path, limit: Self.maximumBytes)
      guard case .link(let next) = FileContents(bytes) else { return (place.path, bytes) }
      (target, directory) = (next, WorkingFolder.parent(of: place.path))
    }
    return nil
  }

  private mutating func take(_ content: UnitFolderEntry.Content, _ name: String, in directory: Directory) {
    take(
      content, directory.part + directory.names.installed(name), shown: directory.shown(name),
      layer: directory.layer)
  }

  private mutating func take(
    _ content: UnitFolderEntry.Content, _ name: String, shown: String, layer: Int
  ) {
    let source = registry.register(shown)
    var isTemplate = false
    if root == nil, case .file(let bytes) = content { isTemplate = TemplateText.isTemplate(bytes) }
    entries.append(
      UnitFolderEntry(path: name, content: content, source: source, layer: layer, isTemplate: isTemplate))
  }

  // MARK: Links

  private mutating func readLink(
    _ name: String, target: String, in directory: Directory
  ) throws(HostError) {
    let path = directory.place + "/" + name
    if directory.part.isEmpty, Self.isPart(name) {
      guard case .success(let place) = paths.place(of: path) else {
        return take(.danglingLink(target: target), name, in: directory)
      }
      if place.kind == .directory { try readPart(name, place: place.path, of: directory) }
      return
    }
    let end = paths.target(of: target, in: directory.place)
    let isUnit = directory.part.isEmpty && UnitName(name) != nil
    let isDropIn = directory.part.hasSuffix(".d/") && name.hasSuffix(".conf")
    if isUnit, isUnitDirectory(end.directory, from: directory.place) {
      // Two unit directories with a file of one name: a link between them changes nothing.
      if end.name == name, root != nil, case .success = paths.place(of: path) { return }
      if end.name != name { return takeName(name, target, end, in: directory) }
    }
    guard isUnit || isDropIn else { return takeName(name, target, end, in: directory) }
    if paths.isMask(target, in: directory.place) {
      return take(.link(target: "/dev/null"), name, in: directory)
    }
    switch paths.place(of: path) {
    case .success(let place) where place.kind == .file:
      let file = paths.host(place.path)
      let bytes = try HostFile.read(file, limit: Self.maximumBytes)
      if root == nil, isUnit, FileContents(bytes) == .foreign {
        foreign.insert(path)
        return
      }
      take(.file(bytes), name, in: directory)
      if let source = entries.last?.source { linkedFiles[source] = file }
    // The system says why it cannot be opened.
    case .failure(.unknown): _ = try HostReader(paths.host(path))
    // Below a root, the target as written may well exist on this machine.
    case .failure(.dangling) where root != nil:
      take(.danglingLink(target: paths.host(end.directory + "/" + end.name)), name, in: directory)
    case .success, .failure: take(.danglingLink(target: target), name, in: directory)
    }
  }

  /// Takes a link that counts by its name and by that of its target.
  private mutating func takeName(
    _ name: String, _ target: String, _ end: (directory: String, name: String), in directory: Directory
  ) {
    take(.link(target: target), name, in: directory)
    linkedUnits.append((end.name, end.directory + "/" + end.name))
  }

  /// Whether links to files of a directory are aliases. Outside of a root those of every host count as well, for links
  /// in a package's files lead to where these are installed.
  private func isUnitDirectory(_ path: String, from directory: String) -> Bool {
    if root != nil { return searched.contains(path) }
    return path == directory || path.hasSuffix("/systemd/system") || path.hasSuffix("/systemd/user")
  }
}
