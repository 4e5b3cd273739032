internal import Diagnostics
internal import Host
internal import SystemdUnits
internal import YAMLSources

/// The names under which Ansible's tasks install files as units or drop-ins, where the files' own names do not tell.
struct AnsibleNames {
  /// The names in a directory of units, by `UnitPlaces.place(of:)` of the file.
  private(set) var names: [String: [String]] = [:]
  /// The first playbook or list of tasks that installs each file.
  private(set) var taskFiles: [String: String] = [:]

  /// Reads the tasks below some directories, and those of the roles and playbooks to which the paths belong.
  init(for paths: [String]) {
    let workingDirectory = WorkingFolder()
    var search = PlaybookSearch()
    for path in paths where path != UnitPlaces.input { search.add(around: workingDirectory.absolute(path)) }
    for taskFile in search.files.sorted() {
      for task in YAMLNode.documents(inForeignFile: taskFile, containing: "dest").flatMap(
        AnsibleTask.all(in:))
      {
        guard let name = task.installedName, let place = Self.findSource(of: task, in: taskFile),
          !names[place, default: []].contains(name)
        else { continue }
        names[place, default: []].append(name)
        taskFiles[place] = taskFiles[place] ?? taskFile
      }
    }
    names = names.filter { $0.value != [Self.apparentName(of: $0.key)] }
  }

  /// Returns the place of a task's file, which is the first that exists among those that Ansible tries.
  private static func findSource(of task: AnsibleTask, in taskFile: String) -> String? {
    guard !task.source.hasPrefix("/") else { return nil }
    let directory = WorkingFolder.parent(of: taskFile)
    let role = parent(ofLast: ["tasks", "handlers"], in: directory)
    let playbookDirectory = role.map { parent(ofLast: ["roles"], in: $0) ?? $0 } ?? directory
    var candidates = [role, directory, playbookDirectory].compactMap(\.self).flatMap {
      ["\($0)/\(task.searchDirectory)/\(task.source)", "\($0)/\(task.source)"]
    }
    for (variable, value) in [("{{role_path}}", role), ("{{playbook_dir}}", playbookDirectory)]
    where task.source.hasPrefix(variable) {
      candidates = value.map { [$0 + task.source.dropFirst(variable.count)] } ?? []
    }
    return candidates.lazy.map { HostFile.real(UnitPlaces.place(of: $0)) }.first { place in
      (try? HostFile.read(place, limit: UnitReader.maximumBytes)) != nil
    }
  }

  /// Returns the directory above the last component of a path that has one of some names.
  fileprivate static func parent(ofLast names: [Substring], in path: String) -> String? {
    let components = path.pieces(at: "/")
    return components.lastIndex(where: names.contains).map { "/" + components[..<$0].joined(separator: "/") }
  }

  /// Returns the name under which a file is read anyway.
  private static func apparentName(of place: String) -> String {
    let components = place.pieces(at: "/").suffix(2).map(String.init)
    let file = components.last ?? ""
    guard components.count == 2, UnitSearch.isPartOfUnit(components[0]) else {
      return UnitSourceNames.variant(file).flatMap { $0.isBuilt ? $0.unit.description : nil } ?? file
    }
    return components[0] + "/" + (UnitSourceNames.dropIn(ofTemplate: file) ?? file)
  }
}

/// Finds the YAML files that may be playbooks or lists of tasks.
private struct PlaybookSearch {
  private(set) var files: Set<String> = []
  private var searchedOwners: Set<String> = []

  mutating func add(around path: String) {
    let isDirectory = (try? HostFile.status(HostFile.real(path)))?.kind == .directory
    if isDirectory { search(path, depth: UnitSearch.deepest) }
    let owner = AnsibleNames.parent(ofLast: ["templates", "files"], in: path)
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
