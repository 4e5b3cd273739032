internal import Host
internal import SystemdUnits
internal import UnitGraphs

/// Finds directories of units in a repository, and tells whose they are.
enum UnitSearch {
  /// Deeper and larger trees are no repositories of units.
  private static let deepest = 16
  private static let most = 50_000
  /// Where version control and package managers keep what others wrote.
  private static let copies: Set = [".git", ".hg", ".svn", ".cache", ".tox", ".venv"]
  /// Units there are often wrong on purpose.
  private static let testData = [
    "/fixtures", "/test/data", "/test-data", "/test_data", "/testdata", "/testfiles", "/tests/data",
  ]

  /// The directories below one that have units, in order of path. Links are not followed, so that the search ends.
  /// Hidden ones and test data count where there are no others.
  static func directories(below path: String) throws(HostError) -> [String] {
    let found = try directories(below: path, includingAll: false)
    return found.isEmpty ? try directories(below: path, includingAll: true) : found
  }

  private static func directories(
    below path: String, includingAll: Bool
  ) throws(HostError) -> [String] {
    var found: [String] = []
    var open = [(path: path, depth: 0)]
    var next = 0
    while next < open.count, next < most {
      let (directory, depth) = open[next]
      next += 1
      var hasUnits = false
      for entry in try entries(of: directory, isFirst: depth == 0) {
        let place = (directory == "." ? "" : directory == "/" ? "/" : directory + "/") + entry.name
        switch entry.kind {
        case .directory where depth < deepest && isSearched(entry.name, includingAll):
          if includingAll || !testData.contains(where: ("/" + place).hasSuffix) {
            open.append((place, depth + 1))
          }
        case .directory
        where depth > 0 && !hasUnits && entry.name.hasSuffix(".d") && isPartOfUnit(entry.name):
          let dropIns = try entries(of: place, isFirst: false).filter { UnitSourceNames.isDropIn($0.name) }
          hasUnits = dropIns.contains { FileContents.hasUnitSection(text(at: place + "/" + $0.name)) }
        case .file where depth > 0 && !hasUnits: hasUnits = isUnit(entry.name, at: place)
        default: break
        }
      }
      if hasUnits { found.append(directory) }
    }
    return found.sorted()
  }

  /// What nobody may read is none of the units that somebody asks about.
  private static func entries(of directory: String, isFirst: Bool) throws(HostError) -> [DirectoryEntry] {
    do throws(HostError) {
      return try HostFile.list(directory)
    } catch {
      if isFirst { throw error }
      return []
    }
  }

  /// Of the directories that are hidden a home's have units.
  private static func isSearched(_ name: String, _ includingAll: Bool) -> Bool {
    if name == ".config" || name == ".local" { return true }
    let isHidden = name.hasPrefix(".") && !(includingAll && !copies.contains(name))
    return !isHidden && name != "node_modules"
      && !isPartOfUnit(name)
  }

  /// Whether a directory has the drop-ins or dependencies of a unit, or the drop-ins of a type.
  static func isPartOfUnit(_ name: String) -> Bool {
    guard let suffix = [".d", ".wants", ".requires", ".upholds"].first(where: name.hasSuffix) else {
      return false
    }
    let owner = String(name.dropLast(suffix.count))
    return UnitName(owner) != nil || UnitType(rawValue: owner) != nil
  }

  private static func isUnit(_ name: String, at path: String) -> Bool {
    if UnitName(name) != nil { return FileContents.hasUnitSection(text(at: path)) }
    if UnitSourceNames.variant(name) != nil { return FileContents.startsUnit(text(at: path)) }
    return GeneratedUnits.mayBeQuadlet(name) && GeneratedUnits.service(ofQuadlet: name, text(at: path)) != nil
  }

  private static func text(at path: String) -> [UInt8] { (try? HostFile.read(path, limit: 1 << 20)) ?? [] }

  /// What the place of an absolute directory says of its units.
  static func origin(_ path: String) -> StockKnowledge.Origin {
    let marks = [".git", ".hg", ".jj", ".svn", "COPYING", "LICENSE", "LICENSE.md", "LICENSE.txt"]
    // etckeeper's /etc is no project, nor is a place where somebody left such a file.
    guard let top = WorkingFolder.nearest(from: path, containing: marks),
      !["/", "/etc", "/tmp"].contains(top)
    else { return .installed }
    // Ansible, Puppet, Salt, BitBake and Portage say elsewhere under which name they install a file.
    let isOfRecipe = path.dropFirst(top.count).split(separator: "/").contains {
      $0 == "files" || $0 == "templates" || $0.hasPrefix("recipes-")
    }
    let hasBuild = ((try? HostFile.list(top)) ?? []).contains { UnitSourceNames.isOfBuild($0.name) }
    return isOfRecipe || hasBuild ? .sources : .project
  }

  /// Whether a directory is one for the units of users: `systemd/user` and its like (systemd.unit(5), "User Unit Search
  /// Path").
  static func isOfUsers(_ path: String) -> Bool {
    let parts = path.split(separator: "/")
    guard parts.last == "user" else { return false }
    return parts.dropLast().suffix(2).contains { $0.contains("systemd") }
  }
}
