internal import Diagnostics
internal import Host
internal import Profiles
internal import UnitInspection

/// What `imagegen lint` says of a whole copy. Each file is judged by the settings that are nearest to it.
struct TreeLint {
  /// Files that take the place of the copy's, by their path in the repository.
  typealias Overlay = [String: [UInt8]]

  /// A directory of units, or a version of it with another source of one unit.
  struct Directory {
    let units: HostUnits
    let registry: SourceRegistry
    /// The same for all that may boot together; `nil` for one that stays apart.
    var project: Int?
    /// The directories whose units it names.
    var needs: [String] = []
  }

  private(set) var findings: [Finding] = []
  private(set) var hosts: [Directory] = []
  private var projects: Int = 0
  /// Why lint has no answer for a directory.
  private(set) var failures: [(directory: String, message: String)] = []
  /// What lint leaves out, by its path in the repository.
  private(set) var unread: [String: UnreadPlace] = [:]

  /// - Parameter settings: The files of settings that count; by default all that the copy has.
  init(_ tree: Snapshot, settings: [String]? = nil, overlay: Overlay = [:]) {
    var workspace = HostWorkspace(tree.top)
    for (path, bytes) in overlay { workspace.overlay(tree.place(of: path), with: bytes) }
    let directories = Set([""] + (settings ?? tree.settings).map(\.directory)).sorted()
    for directory in directories {
      let isOwn = { (path: String) in directories.last(where: path.isWithin) == directory }
      workspace.enter { lint(directory, of: tree, isOwn: isOwn) }
    }
  }

  private mutating func lint(_ directory: String, of tree: Snapshot, isOwn: (String) -> Bool) {
    var places = UnitPlaces(profiles: tree.top)
    places.paths = [tree.place(of: directory)]
    let answer: LintAnswer
    do throws(CommandFailure) {
      answer = try LintRequest(places).answer()
    } catch {
      // For lint, a directory without units is a mistake in the command line.
      if error.status != .usage { failures.append((directory, tree.plain(error.message))) }
      return
    }
    findings += Finding.all(in: answer.report, registry: answer.registry, known: answer.texts, of: tree)
      .filter { isOwn($0.place?.file ?? directory) }
    add(answer.allHosts.filter { $0.directory.map(tree.path(of:)).map(isOwn) ?? false }, answer.registry)
    for place in answer.unread where isOwn(tree.path(of: place.path)) {
      unread[tree.path(of: place.path)] = place
    }
  }

  private mutating func add(_ found: [HostUnits], _ registry: SourceRegistry) {
    for project in UnitProject.all(of: found) {
      projects += 1
      let common: Set<Int> = Set(project.common)
      for (index, units) in project.hosts.enumerated() {
        hosts.append(
          Directory(
            units: units, registry: registry, project: common.contains(index) ? projects : nil,
            needs: project.needs(of: index).compactMap { project.hosts[$0].directory }))
      }
    }
  }
}

extension Snapshot {
  /// Every `.imagegen.yaml`.
  var settings: [String] {
    marks.keys.map { String(decoding: $0, as: UTF8.self) }
      .filter { $0.fileName == LintConfiguration.fileName && obstacles[$0] == nil }
  }
}
