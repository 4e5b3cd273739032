internal import Diagnostics
internal import FleetModel
internal import Host
internal import Profiles
internal import SystemdUnits
internal import YAMLSources

/// The names under which files are installed as units or drop-ins, according to Ansible's tasks and to the settings of
/// subdirectories.
struct InferredNames {
  /// The names in a directory of units, by `UnitPlaces.place(of:)` of the file, unless the file has them anyway.
  private(set) var names: [String: [String]] = [:]
  /// The places of the playbooks, lists of tasks and settings that name each file.
  private(set) var origins: [String: [String]] = [:]
  /// The places of the files that tasks install only for the manager of a user.
  private(set) var filesOfUsers: Set<String> = []

  /// Reads the YAML files below some directories, and those of the roles and playbooks to which the paths belong.
  ///
  /// - Parameter configured: The names that the run's own settings give, which take precedence.
  init(for paths: [String], besides configured: [String: [String]]) {
    let workingDirectory = WorkingFolder()
    var search = PlaybookSearch()
    for path in paths where path != UnitPlaces.input { search.add(around: workingDirectory.absolute(path)) }
    var seen = Set<[String]>()
    var filesOfSystem = Set<String>()
    for origin in search.files.sorted() {
      let originPlace = UnitPlaces.place(of: origin)
      for (place, name, isForUser) in Self.installedFiles(namedIn: origin) {
        if isForUser { filesOfUsers.insert(place) } else { filesOfSystem.insert(place) }
        if seen.insert([place, name]).inserted { names[place, default: []].append(name) }
        if origins[place]?.last != originPlace { origins[place, default: []].append(originPlace) }
      }
    }
    filesOfUsers.subtract(filesOfSystem)
    names = names.filter { configured[$0.key] == nil && $0.value != [Self.apparentName(of: $0.key)] }
  }

  /// Returns the files that some playbooks or settings name.
  func files(namedIn paths: [String]) -> [String] {
    let places = Set(paths.map(UnitPlaces.place))
    return origins.filter { !places.isDisjoint(with: $0.value) }.keys.sorted()
  }

  private static func installedFiles(namedIn origin: String) -> [(
    place: String, name: String, isForUser: Bool
  )] {
    var files: [(path: String, name: String, isForUser: Bool)] = []
    if origin.hasSuffix("/" + LintConfiguration.fileName) {
      let bytes = (try? HostFile.read(origin, limit: YAMLLimits.standard.bytes)) ?? []
      let settings = LintConfiguration.parse(bytes, source: SourceID(index: 0)).value
      files = (settings?.installedAs ?? []).map {
        (WorkingFolder.parent(of: origin) + "/" + $0.path.value, $0.name, false)
      }
    } else {
      let tasks = YAMLNode.documents(inForeignFile: origin, containing: "dest").flatMap(AnsibleTask.all(in:))
      files = tasks.flatMap { task in
        task.installedFiles(forTaskFile: origin).map { ($0.path, $0.name, task.isForUser) }
      }
    }
    return files.map {
      (place: HostFile.real(UnitPlaces.place(of: $0.path)), name: $0.name, isForUser: $0.isForUser)
    }.filter {
      (try? HostFile.read($0.place, limit: UnitReader.maximumBytes)) != nil
    }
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
