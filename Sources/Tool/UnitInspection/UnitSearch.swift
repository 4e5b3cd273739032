internal import CompanionLint
internal import Host
internal import SystemdUnits
internal import UnitGraphs

/// Finds the directories of units below one, and notes what it does not look into.
struct UnitSearch {
  /// In order of path, without the directory that was searched.
  private(set) var directories: [String] = []
  /// The files named fstab or crypttab.
  private(set) var tables: [String] = []
  private(set) var leftOut: [LeftOut] = []
  /// Files that are units whatever their names, by their place.
  private let installedAs: Set<String>
  /// Whether other files beside units than Quadlets count.
  private let wantsCompanions: Bool
  /// The paths of files that were read as units already.
  private let known: Set<String>
  private var open: [(path: String, depth: Int)]

  /// Deeper and larger trees are no repositories of units.
  static let deepest: Int = 32
  static let most: Int = 50_000
  private static let histories: Set<String> = [".git", ".hg", ".jj", ".svn"]
  /// Where package managers keep what others wrote.
  private static let packages: Set<String> = [".cache", ".tox", ".venv", "node_modules"]

  /// Links to directories are not followed, so that the search ends.
  init(_ top: String, installedAs: Set<String>, wantsCompanions: Bool, known: Set<String> = [])
    throws(HostError)
  {
    self.known = known
    (self.installedAs, self.wantsCompanions) = (installedAs, wantsCompanions)
    open = [(top, 0)]
    var next: Int = 0
    while next < min(open.count, Self.most) {
      let (directory, depth) = open[next]
      next += 1
      do throws(HostError) {
        if try visit(directory, depth: depth), depth > 0 { directories.append(directory) }
      } catch {
        if depth == 0 { throw error }
        leftOut.append(LeftOut(directory, .unreadable))
      }
    }
    leftOut += open[next...].map { LeftOut($0.path, .beyondLimit) }
    directories.sort()
  }

  /// Whether a directory is one that git, a package manager or a compiler fills.
  static func isOfTools(_ name: String) -> Bool {
    histories.contains(name) || packages.contains(name) || name == ".build"
  }

  /// Whether a directory has units.
  private mutating func visit(_ directory: String, depth: Int) throws(HostError) -> Bool {
    let real: String = HostFile.real(directory)
    var hasUnits: Bool = false
    for entry in try HostFile.list(directory) where !Self.histories.contains(entry.name) {
      let path: String = (directory == "." ? "" : directory == "/" ? "/" : directory + "/") + entry.name
      if entry.kind == .file, known.contains(path), UnitName(entry.name) != nil { continue }
      let noted: Int = leftOut.count
      let isBeside: Bool =
        !CompanionFile.hasDropIns(real) && isCompanion(entry, at: path, place: real + "/" + entry.name)
      hasUnits = hasUnits || isBeside
      switch entry.kind {
      case .directory where Self.packages.contains(entry.name): leftOut.append(LeftOut(path, .packages))
      case .directory where Self.isPartOfUnit(entry.name):
        // The top directory is read anyway.
        hasUnits = hasUnits || depth > 0 && Self.hasDropIns(path)
      case .directory where depth >= Self.deepest: leftOut.append(LeftOut(path, .beyondLimit))
      case .directory: open.append((path, depth + 1))
      case .file where MountTable(fileName: entry.name[...]) != nil,
        .link where MountTable(fileName: entry.name[...]) != nil:
        tables.append(path)
      case .link where UnitName(entry.name) != nil:
        hasUnits = hasUnits || FileContents.hasUnitSection(Self.text(at: path))
      case .link where !Self.isPartOfUnit(entry.name):
        // One that stays in the tree leads to what is searched anyway.
        let target: String = HostFile.real(path)
        if (try? HostFile.status(target))?.kind == .directory,
          WorkingFolder.relative(target, to: HostFile.real(open[0].path)) == nil
        {
          leftOut.append(LeftOut(path, .link))
        }
      case .file:
        let isRead: Bool = installedAs.contains(real + "/" + entry.name) || isUnit(entry.name, at: path)
        hasUnits = hasUnits || isRead
        if wantsCompanions, !isRead, !isBeside, leftOut.count == noted { noteIfLikeUnit(path) }
      case .link, .other: break
      }
    }
    return hasUnits
  }

  /// Names a text that has the section of a unit, and not the name of one.
  private mutating func noteIfLikeUnit(_ path: String) {
    let bytes: [UInt8] = Self.text(at: path)
    guard FileContents.hasHeader(bytes) else { return }
    leftOut.append(LeftOut(path, FileContents.startsWithHeader(bytes) ? .unnamed : .embedded))
  }

  /// Whether an entry is a file beside units, or a directory with drop-ins of one.
  private mutating func isCompanion(_ entry: DirectoryEntry, at path: String, place: String) -> Bool {
    if entry.kind == .directory {
      let files: [DirectoryEntry] = CompanionFile.hasDropIns(place) ? (try? HostFile.list(path)) ?? [] : []
      return files.contains {
        $0.kind != .directory && isCompanion($0, at: path + "/" + $0.name, place: place + "/" + $0.name)
      }
    }
    guard entry.kind != .other, CompanionReader.mayBe(place) else { return false }
    switch CompanionReader.kind(ofFile: place) {
    case .quadlet?: return true
    case .some: return wantsCompanions
    case nil:
      let isReadable: Bool = (try? HostFile.read(path, limit: 1 << 20)) != nil
      leftOut.append(LeftOut(path, isReadable ? .foreign : .unreadable))
      return false
    }
  }

  private static func hasDropIns(_ directory: String) -> Bool {
    ((try? HostFile.list(directory)) ?? []).contains { file in
      file.kind == .file && FileContents(text(at: directory + "/" + file.name)) == .unit
    }
  }

  private mutating func isUnit(_ name: String, at path: String) -> Bool {
    if UnitName(name) != nil {
      guard let bytes = try? HostFile.read(path, limit: 1 << 20) else {
        // Swap files have the suffix of their units.
        if !name.hasSuffix(".swap") { leftOut.append(LeftOut(path, .unreadable)) }
        return false
      }
      if FileContents(bytes) == .foreign { leftOut.append(LeftOut(path, .foreign)) }
      return !bytes.isEmpty && FileContents(bytes) == .unit
    }
    return
      (UnitName.resembled(by: name) != nil || UnitSourceNames.endsLikeUnit(name)
      || UnitSourceNames.variant(name) != nil)
      && FileContents.startsUnit(Self.text(at: path))
  }

  /// Whether a directory has the drop-ins or dependencies of a unit, or the drop-ins of a type.
  static func isPartOfUnit(_ name: String) -> Bool {
    guard let suffix = [".d", ".wants", ".requires", ".upholds"].first(where: name.hasSuffix) else {
      return false
    }
    let owner = String(name.dropLast(suffix.count))
    return UnitName(owner) != nil || UnitType(rawValue: owner) != nil
  }

  private static func text(at path: String) -> [UInt8] { (try? HostFile.read(path, limit: 1 << 20)) ?? [] }

  /// Whether a directory is one for the units of users: `systemd/user` and its like (systemd.unit(5), "User Unit Search
  /// Path").
  static func isOfUsers(_ path: String) -> Bool {
    let parts = path.split(separator: "/")
    guard let last = parts.lastIndex(where: { $0 == "user" || $0 == "system" }), parts[last] == "user" else {
      return false
    }
    // A project may sort its units into subdirectories. Further up, `user` may also be the name of an account.
    return parts[..<last].suffix(last == parts.count - 1 ? 2 : 1).contains { $0.contains("systemd") }
  }

  /// Returns whether a file is below a directory for the system's units, such as `systemd/system`.
  static func isOfSystem(_ path: String) -> Bool {
    let parts = WorkingFolder().absolute(path).utf8.split(separator: UInt8(ascii: "/"))
    return zip(parts, parts.dropFirst()).contains {
      $1.elementsEqual("system".utf8) && $0.elementsEqual("systemd".utf8)
    }
  }
}
