internal import CompanionLint
internal import Diagnostics
internal import Host
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// The unit files and directories of units that a command line names.
struct UnitFolders {
  /// Everything read: what was asked for and what lies beside it.
  private(set) var entries: [UnitFolderEntry] = []
  /// The files asked about.
  private(set) var asked: Set<SourceID> = []
  private(set) var registry: SourceRegistry
  /// The files that links lead to, as this machine opens them.
  private(set) var linkedFiles: [SourceID: String] = [:]
  /// Each folder that was read, in order; several layers of one root count as one.
  private var folders: [Folder] = []
  /// Folders that are read already, all links followed, by their place in `folders`.
  private var read: [String: Int] = [:]
  /// Services that are made of other files.
  private var made: Set<SourceID> = []
  /// Whether a directory that was named has units itself.
  private(set) var hasNamedUnits: Bool = false
  /// By the entries of a folder: the further sources of its units.
  private var alternatives: [Range<Int>: [Alternative]] = [:]
  /// Init scripts.
  private(set) var scripts: Set<SourceID> = []
  /// Files that are no units although their names end so, by their place.
  private var foreign: Set<String> = []
  /// Whether all units are a user's.
  private let isOfUsers: Bool
  private let places: UnitPlaces
  private var installedAs: [String: [String]]
  private var passed: [LeftOut] = []
  /// The entries of folders that are asked about as a whole.
  private var whole: Set<Range<Int>> = []

  private struct Folder {
    let range: Range<Int>
    let isOfUsers: Bool
    /// Whether it was found in a repository, whose directories may be of hosts that have nothing in common.
    let isApart: Bool
    /// Set for another one's units with one of them from a different source.
    var alternative: Alternative?
    var companions: [CompanionFile] = []
    /// Files that only have the name of a companion or a drop-in, or cannot be read.
    var others: [LeftOut] = []
  }

  private struct Alternative {
    /// The units that the folder has otherwise.
    let original: Range<Int>
    let source: SourceID
    let isBuilt: Bool
  }

  /// Units that one manager may start together.
  struct Host {
    var entries: [UnitFolderEntry]
    var companions: [CompanionFile]
    /// The only file asked about, where there are several for one unit.
    let source: SourceID?
    let isOfUsers: Bool
    fileprivate let isApart: Bool
    fileprivate var names: Set<String>
  }

  init(_ registry: SourceRegistry, _ places: UnitPlaces) {
    self.registry = registry
    self.places = places
    (isOfUsers, installedAs) = (places.isOfUsers, places.installedAs)
    // Before any folder is read, because each is read once.
    for path in places.paths where path != UnitPlaces.input {
      let place: String = UnitPlaces.place(of: path)
      if let name = places.name {
        installedAs[place] = [name]
      } else if installedAs[place] == nil, places.namesUnnamedFiles {
        installedAs[place] = UnitSourceNames.name(ofNameless: WorkingFolder().absolute(path)).map { [$0] }
      }
    }
  }

  /// What a search or a folder has, and nobody lints.
  var leftOut: [LeftOut] {
    let linted: Set<String> = Set(asked.compactMap { registry.path(of: $0) })
    let built: [LeftOut] = folders.compactMap(\.alternative).compactMap { alternative in
      guard alternative.isBuilt, whole.contains(alternative.original) else { return nil }
      return registry.path(of: alternative.source).map { LeftOut($0, .built) }
    }
    return Set(passed + built).filter { !linted.contains($0.path) }.sorted { $0.path < $1.path }
  }

  /// The folders by host: together as long as no two of them have a unit of one name, for then one would hide
  /// the other's.
  var hosts: [Host] {
    var hosts: [Host] = []
    for folder in folders where isShown(folder) {
      let own = entries[folder.range].lazy.filter {
        $0.layer < UnitReader.linkedLayer && UnitName($0.path) != nil
      }
      let names = Set(own.map(\.path)).union(folder.companions.filter(\.isQuadlet).map(\.name))
      let host: Int? =
        folder.isApart
        ? nil
        : hosts.firstIndex {
          !$0.isApart && $0.isOfUsers == folder.isOfUsers && $0.names.isDisjoint(with: names)
        }
      if let host {
        hosts[host].entries += entries[folder.range]
        hosts[host].companions += folder.companions
        hosts[host].names.formUnion(names)
      } else {
        hosts.append(
          Host(
            entries: Array(entries[folder.range]), companions: folder.companions,
            source: folder.alternative?.source,
            isOfUsers: folder.isOfUsers,
            isApart: folder.isApart, names: names))
      }
    }
    return places.filesOfUsers.isEmpty ? hosts : hosts.flatMap(separatingFilesOfUsers)
  }

  /// Returns a host without the files that are installed for a user, and another host with them.
  private func separatingFilesOfUsers(of host: Host) -> [Host] {
    let isForUser = { (entry: UnitFolderEntry) in
      registry.path(of: entry.source).map { places.filesOfUsers.contains(UnitPlaces.place(of: $0)) } ?? false
    }
    guard !host.isOfUsers, host.entries.contains(where: isForUser) else { return [host] }
    var system = host
    system.entries.removeAll(where: isForUser)
    let user = Host(
      entries: host.entries.filter(isForUser), companions: [], source: host.source, isOfUsers: true,
      isApart: true, names: [])
    return system.entries.isEmpty && system.companions.isEmpty ? [user] : [system, user]
  }

  /// Whether a folder counts: of several sources of a unit those that are asked about.
  private func isShown(_ folder: Folder) -> Bool {
    if let alternative = folder.alternative { return asked.contains(alternative.source) }
    return !alternatives[folder.range, default: []].contains { asked.contains($0.source) }
      || entries[folder.range].contains { asked.contains($0.source) }
      || folder.companions.contains { asked.contains($0.source) }
  }

  /// Adds a file or a folder that is asked about. A file is read with its neighbours.
  mutating func add(_ path: String, mayBeEmpty: Bool = false) throws(CommandFailure) {
    if path == UnitPlaces.input { return try addInput() }
    let isOperand = path != places.tree || places.paths.contains(path)
    if places.name != nil, isOperand, (try? HostFile.status(path))?.kind == .directory {
      throw .usage("--name needs a file, and \(path) is a directory")
    }
    let range: Range<Int>
    do throws(HostError) {
      var paths = RootPaths()
      switch paths.place(of: Self.absolute(path)) {
      case .success(let place) where place.kind == .directory:
        if try addDropIns(path) { return }
        if try addCompanions(in: path, place: place.path) { return }
        range = try folder(path)
        let hasUnits: Bool = [askAll(of: range), try askAllCompanions(in: path)].contains(true)
        hasNamedUnits = hasNamedUnits || hasUnits
        if hasUnits, places.isOneHost, places.isClosed { return }
        let search: UnitSearch = try UnitSearch(
          WorkingFolder.trimmed(path), installedAs: Set(installedAs.keys),
          wantsCompanions: places.wantsCompanions,
          known: Set(
            entries[range].lazy.filter { $0.layer < UnitReader.linkedLayer }.map(\.source).compactMap(
              registry.path(of:))))
        passed += search.leftOut
        for directory in search.directories {
          _ = askAll(of: try folder(directory, isFound: true))
          _ = try askAllCompanions(in: directory)
        }
        for table in search.tables { _ = try addTable(table) }
        if hasUnits || !search.directories.isEmpty || !search.tables.isEmpty || mayBeEmpty { return }
        if search.leftOut.contains(where: { UnnamedUnit($0) != nil }) { return }
        if foreign.contains(where: { $0.hasPrefix(place.path + "/") }) { return }
      case .success:
        range = 0..<0
        if try addTable(path) { return }
        if try addCompanion(path) { return }
        if try addFile(path) || mayBeEmpty { return }
      // The system says why it cannot be opened.
      case .failure:
        range = 0..<0
        _ = try HostReader(path)
      }
    } catch {
      throw CommandFailure(status: error.isAbsence ? .usage : .environment, message: error.message, help: nil)
    }
    throw noUnits(
      in: path, range,
      help: Self.advice(onUnreadFile: path)
        ?? (places.takesFleets ? FleetAdvice.help(forLinting: path, profiles: places.profiles) : nil)
        ?? passed.first { $0.reason == .unnamed }.map {
          "\($0.path) is not named as a unit: name it on the command line"
        }
        ?? "name unit files NAME.service, NAME.socket and so on, or use another directory")
  }

  /// Adds a unit's directory of drop-ins, which belongs to the directory of the unit; `false` for any other.
  private mutating func addDropIns(_ path: String) throws(HostError) -> Bool {
    let parts = WorkingFolder.trimmed(path).split(separator: "/", omittingEmptySubsequences: false).map(
      String.init)
    guard let name = parts.last, name.hasSuffix(".d"), UnitSearch.isPartOfUnit(name) else { return false }
    let parent = parts.count == 1 ? "." : parts == ["", name] ? "/" : parts.dropLast().joined(separator: "/")
    return ask(about: try folder(parent)) { $0.hasPrefix(name + "/") }
  }

  /// Adds the unit that the program is given on its standard input.
  private mutating func addInput() throws(CommandFailure) {
    let bytes: [UInt8]
    do throws(HostError) { bytes = try HostFile.readInput(limit: 1 << 20) } catch {
      throw .environment(error)
    }
    let source = registry.register(UnitPlaces.input)
    let range = entries.count..<entries.count + 1
    entries.append(
      UnitFolderEntry(
        path: places.name ?? FileContents.unitName(for: bytes), content: .file(bytes), source: source,
        isTemplate: TemplateText.isTemplate(bytes)))
    folders.append(Folder(range: range, isOfUsers: isOfUsers, isApart: true))
    asked.insert(source)
    guard !FileContents.sections(of: bytes).isEmpty else {
      throw .usage(
        "no unit on standard input", help: "write it to the command, as in `imagegen lint - < web.service`")
    }
  }

  /// A unit, or a drop-in, whose unit lies beside its folder; `false` when systemd reads no file of that name.
  private mutating func addFile(_ path: String) throws(HostError) -> Bool {
    var parts = path.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
    var name = parts.removeLast()
    let isRenamed: Bool = installedAs[UnitPlaces.place(of: path)] != nil
    if let last = parts.last, UnitSearch.isPartOfUnit(last), isRenamed || UnitSourceNames.isDropIn(name) {
      parts.removeLast()
      name = last + "/" + name
    } else if !isRenamed, UnitName(name) == nil, UnitSourceNames.variant(name) == nil {
      return false
    }
    let parent = parts.isEmpty ? "." : parts == [""] ? "/" : parts.joined(separator: "/")
    let range = try folder(parent)
    var paths = RootPaths()
    if case .success(let place) = paths.place(of: Self.absolute(parent)),
      foreign.contains(place.path + "/" + name)
    {
      passed.append(LeftOut(path, .foreign))
      return true
    }
    let isNamed = { [registry, place = UnitPlaces.place(of: path)] (source: SourceID) in
      registry.path(of: source).map { $0.hasSuffix(name) && UnitPlaces.place(of: $0) == place } ?? false
    }
    for alternative in alternatives[range, default: []] where isNamed(alternative.source) {
      asked.insert(alternative.source)
      return true
    }
    let own = entries[range].filter { $0.layer < UnitReader.linkedLayer && isNamed($0.source) }
    var units = own.isEmpty ? [name] : own.map(\.path)
    // An alias stands for the unit that it leads to.
    for case .link(let target) in own.map(\.content) {
      units += target.pieces(at: "/").suffix(1).map(String.init)
    }
    return ask(about: range) { path in units.contains { path == $0 || path.hasPrefix($0 + ".d/") } }
  }

  /// Adds an fstab or a crypttab, and returns `false` for any other file.
  private mutating func addTable(_ path: String) throws(HostError) -> Bool {
    guard !isOfUsers, let table = path.pieces(at: "/").last.flatMap(MountTable.init(fileName:)) else {
      return false
    }
    let directory = TableDirectories.unitDirectory(
      forTablesIn: path.contains("/") ? WorkingFolder.parent(of: path) : ".")
    let range = try folder(directory, isFound: !places.paths.contains(path))
    guard let entry = entries[range].first(where: { $0.path == table.rawValue }) else {
      passed.append(LeftOut(path, .unreadable))
      return true
    }
    asked.insert(entry.source)
    return true
  }

  /// Asks about all units of a directory, and about each source of theirs that no build has made a unit of.
  private mutating func askAll(of range: Range<Int>) -> Bool {
    whole.insert(range)
    for alternative in alternatives[range, default: []] where !alternative.isBuilt {
      asked.insert(alternative.source)
    }
    return ask(about: range, where: Self.mayBeUnit)
  }

  /// Whether there is a unit among the entries that are asked about.
  private mutating func ask(about range: Range<Int>, where isAsked: (String) -> Bool) -> Bool {
    var hasUnit = false
    for entry in entries[range] where entry.layer < UnitReader.linkedLayer && isAsked(entry.path) {
      if made.contains(entry.source) {
        hasUnit = true
        continue
      }
      asked.insert(entry.source)
      if case .danglingLink = entry.content { continue }
      hasUnit = hasUnit || Self.isUnit(entry.path)
    }
    return hasUnit
  }

  /// Why there is nothing to say of entries, and nothing is not the answer that was asked for.
  private func noUnits(in path: String, _ range: Range<Int>, help: String) -> CommandFailure {
    for entry in entries[range] {
      guard case .danglingLink(let target) = entry.content else { continue }
      return .usage(
        "no units in \(path): \(entry.path) points to \(target), which does not exist",
        help: "delete the link, or create the file")
    }
    let files = entries[range].compactMap { registry.path(of: $0.source) }
    return .usage("no units in \(path)", help: files.lazy.compactMap(Self.advice).first ?? help)
  }

  /// The entries of a folder, which is read once: a hook names files one by one.
  private mutating func folder(_ path: String, isFound: Bool = false) throws(HostError) -> Range<Int> {
    var paths = RootPaths()
    guard case .success(let place) = paths.place(of: Self.absolute(path)) else { return 0..<0 }
    if let number = read[place.path] { return folders[number].range }
    read[place.path] = folders.count
    // The registry is handed on, because a second reference would copy it for each directory.
    var beside = CompanionReader(
      exchange(&registry, with: SourceRegistry()), wantsAll: places.wantsCompanions,
      units: Set(installedAs.keys))
    beside.read(WorkingFolder.trimmed(path), place: place.path)
    var reader = UnitReader(
      exchange(&beside.registry, with: SourceRegistry()), installedAs: installedAs, taken: beside.taken)
    try reader.read(WorkingFolder.trimmed(path), place: place.path)
    let hasUserUnits = isOfUsers || UnitSearch.isOfUsers(place.path)
    if !hasUserUnits,
      let tables = TableDirectories.tableDirectory(forUnitsIn: WorkingFolder.trimmed(path), place: place.path)
    {
      reader.readTables(in: tables.shown, place: tables.place, systemdVersion: places.systemdVersion)
    }
    return take(reader, beside, isOfUsers: hasUserUnits, isFound: isFound)
  }

  private mutating func take(
    _ reader: UnitReader, _ beside: CompanionReader, isOfUsers: Bool, isFound: Bool = false
  ) -> Range<Int> {
    let range = entries.count..<entries.count + reader.entries.count
    entries += reader.entries
    registry = reader.registry
    linkedFiles.merge(reader.linkedFiles) { $1 }
    foreign.formUnion(reader.foreign)
    made.formUnion(reader.made)
    scripts.formUnion(reader.scripts)
    linkedFiles.merge(beside.linkedFiles) { $1 }
    folders.append(
      Folder(
        range: range, isOfUsers: isOfUsers, isApart: isFound, companions: beside.files,
        others: beside.leftOut + reader.leftOut
      ))
    for alternative in reader.alternatives {
      let first = entries.count
      let own: Alternative = .init(
        original: range, source: alternative.entry.source, isBuilt: alternative.isBuilt)
      alternatives[range, default: []].append(own)
      entries += entries[range].filter { $0.path != alternative.entry.path } + [alternative.entry]
      folders.append(
        Folder(
          range: first..<entries.count, isOfUsers: isOfUsers, isApart: true,
          alternative: own,
          companions: beside.files))
    }
    return range
  }

  /// Adds the unit directories of a file system root, all of whose units are asked about.
  mutating func addRoot(_ root: String) throws(CommandFailure) {
    let option: String = places.isPackage ? "--package" : "--root"
    var paths = RootPaths()
    if case .success(let place) = paths.place(of: Self.absolute(root)), place.kind != .directory {
      throw .usage("\(option) needs a directory, and \(root) is a file")
    }
    var beside = CompanionReader(registry, wantsAll: places.wantsCompanions, root: root)
    beside.readRoot(isOfUsers: isOfUsers)
    registry = beside.registry
    asked.formUnion(beside.files.map(\.source))
    passed += beside.leftOut
    var found = try reader(ofRoot: root, isOfUsers: isOfUsers)
    // Packages for the desktop have user units alone.
    let lacksSystemUnits = !isOfUsers && found.entries.isEmpty && !beside.files.contains(where: \.isQuadlet)
    if lacksSystemUnits { found = try reader(ofRoot: root, isOfUsers: true) }
    if !isOfUsers, !lacksSystemUnits, try !reader(ofRoot: root, isOfUsers: true).entries.isEmpty {
      passed.append(LeftOut("the units of users", .otherManager))
    }
    let unitCount = found.entries.count
    if !isOfUsers, !lacksSystemUnits || found.entries.isEmpty {
      let shown = (root == "/" ? "" : WorkingFolder.trimmed(root)) + "/etc"
      found.readTables(in: shown, place: "/etc", systemdVersion: places.systemdVersion)
    }
    passed += found.leftOut
    let range = take(found, beside, isOfUsers: isOfUsers || lacksSystemUnits && unitCount > 0)
    guard !ask(about: range, where: { _ in true }), beside.files.isEmpty, range.count == unitCount else {
      return
    }
    throw noUnits(
      in: root, range,
      help: """
        \(option) needs a directory with etc/systemd/system or usr/lib/systemd/system; omit it to name a directory \
        of units
        """)
  }

  private func reader(ofRoot root: String, isOfUsers: Bool) throws(CommandFailure) -> UnitReader {
    var reader = UnitReader(registry, root: root, isOfUsers: isOfUsers)
    do throws(HostError) {
      _ = try HostFolder(root)
      try reader.readRoot()
    } catch {
      throw CommandFailure(status: error.isAbsence ? .usage : .environment, message: error.message, help: nil)
    }
    return reader
  }

  /// Whether a name ends like a unit's, or is that of a file that belongs to one. A unit's name that systemd refuses
  /// is worth a finding.
  private static func isUnit(_ name: String) -> Bool {
    if let slash = name.firstIndex(of: "/") { return UnitSearch.isPartOfUnit(String(name[..<slash])) }
    return UnitSourceNames.endsLikeUnit(name)
  }

  private static func mayBeUnit(_ name: String) -> Bool {
    guard MountTable(rawValue: name) == nil else { return false }
    return name.utf8.contains(UInt8(ascii: "/")) || UnitName(name) != nil || isUnit(name)
      || UnitName.resembled(by: name) != nil
  }

  private static func advice(onUnreadFile path: String) -> String? {
    guard let name = path.pieces(at: "/").last.map(String.init), let unit = UnitName.resembled(by: name)
    else {
      return nil
    }
    let bytes = (try? HostFile.read(path, limit: UnitReader.maximumBytes)) ?? []
    return "systemd does not read \(name): "
      + UnreadFileAdvice.advice(on: name, like: unit, containing: bytes)
  }

  private static func absolute(_ path: String) -> String {
    path.hasPrefix("/") ? path : (WorkingFolder().path ?? "") + "/" + path
  }
}

// MARK: The files beside units

extension UnitFolders {
  /// All that were read. If a Quadlet that is asked about names another, also the Quadlets of its repository.
  mutating func companionSet() -> CompanionSet {
    var files: [CompanionFile] = folders.filter { $0.alternative == nil }.flatMap(\.companions)
    let read: CompanionSet = CompanionSet(files, isOneHost: places.root != nil)
    guard places.root == nil,
      let file = files.first(where: { asked.contains($0.source) && read.lacksQuadlet(for: $0) }),
      let path = registry.path(of: file.source)
    else { return read }
    let top: String = WorkingFolder.parent(of: UnitPlaces.place(of: path))
    files += CompanionReader.quadlets(around: top, except: Set(self.read.keys), &registry)
    return CompanionSet(files)
  }

  /// The folder of a directory; `nil` where there is none.
  private mutating func companionFolder(_ directory: String) throws(HostError) -> Folder? {
    _ = try folder(directory)
    return read[HostFile.real(directory)].map { folders[$0] }
  }

  private mutating func askAllCompanions(in directory: String) throws(HostError) -> Bool {
    guard let folder = try companionFolder(directory) else { return false }
    passed += folder.others
    asked.formUnion(folder.companions.map(\.source))
    return !folder.companions.isEmpty
  }

  /// Adds a directory of drop-ins such as `web.container.d`, which belongs to the one above; `false` for any other.
  private mutating func addCompanions(in directory: String, place: String) throws(HostError) -> Bool {
    guard CompanionFile.hasDropIns(place), let name = place.split(separator: "/").last,
      let folder = try companionFolder(WorkingFolder().shown(WorkingFolder.parent(of: place)))
    else { return false }
    let own: [CompanionFile] = folder.companions.filter { $0.name.hasPrefix(name + "/") }
    asked.formUnion(own.map(\.source))
    return !own.isEmpty
  }

  /// Adds a file with its drop-ins; `false` when its name is not that of a file beside units.
  private mutating func addCompanion(_ path: String) throws(HostError) -> Bool {
    let place: String = UnitPlaces.place(of: path)
    let home: String = WorkingFolder.parent(of: place)
    guard installedAs[place] == nil, CompanionReader.mayBe(place),
      !UnitSearch.isPartOfUnit(home.split(separator: "/").last.map(String.init) ?? "")
    else { return false }
    var directory: String = path.contains("/") ? WorkingFolder.parent(of: path) : "."
    if CompanionFile.hasDropIns(home) { directory = WorkingFolder().shown(WorkingFolder.parent(of: home)) }
    guard let folder = try companionFolder(directory) else { return false }
    let isNamed: (String) -> Bool = { UnitPlaces.place(of: $0) == place }
    guard let file = folder.companions.first(where: { registry.path(of: $0.source).map(isNamed) == true })
    else {
      // The system says why it cannot be read.
      _ = try HostFile.read(path, limit: 1 << 20)
      passed += folder.others.filter { isNamed($0.path) }
      return places.wantsCompanions
    }
    asked.insert(file.source)
    asked.formUnion(folder.companions.filter { $0.name.hasPrefix(file.name + ".d/") }.map(\.source))
    return true
  }
}
