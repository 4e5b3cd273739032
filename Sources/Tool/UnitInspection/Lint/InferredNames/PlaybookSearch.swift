internal import Diagnostics
internal import Host

/// Finds the YAML files that may be playbooks, lists of tasks or settings.
struct PlaybookSearch {
  private(set) var files: Set<String> = []
  private var searchedOwners: Set<String> = []

  mutating func add(around path: String) {
    let isDirectory = (try? HostFile.status(HostFile.real(path)))?.kind == .directory
    if isDirectory { search(path, depth: UnitSearch.deepest) }
    let owner = WorkingFolder.parent(ofLast: ["templates", "files"], in: path)
    for directory in [owner, isDirectory ? nil : WorkingFolder.parent(of: path)].compactMap(\.self)
    where searchedOwners.insert(directory).inserted {
      search(directory, depth: 0)
      for name in ["tasks", "handlers"] { search(directory + "/" + name, depth: UnitSearch.deepest) }
    }
  }

  /// Skips what cannot be listed. The search for units reports that, and the files there keep their own names.
  private mutating func search(_ top: String, depth: Int) {
    var open = [(path: top, depth: depth)][...]
    var count = 0
    while let (directory, depth) = open.popFirst(), count < UnitSearch.most {
      count += 1
      for entry in (try? HostFile.list(directory)) ?? [] {
        if entry.kind == .file, entry.name.hasSuffix(".yml") || entry.name.hasSuffix(".yaml") {
          files.insert(directory + "/" + entry.name)
        } else if entry.kind == .directory, depth > 0, !UnitSearch.isOfTools(entry.name),
          !UnitSearch.isPartOfUnit(entry.name)
        {
          open.append((directory + "/" + entry.name, depth - 1))
        }
      }
    }
  }
}

extension WorkingFolder {
  /// Returns the directory above the last component of an absolute path that has one of some names.
  static func parent(ofLast names: [Substring], in path: String) -> String? {
    let components = path.pieces(at: "/")
    return components.lastIndex(where: names.contains).map { "/" + components[..<$0].joined(separator: "/") }
  }
}
