internal import CompanionLint
internal import Diagnostics
internal import Host
internal import UnitGraphs
internal import UnitLint

/// Which directories of one manager's units share a graph. A name leads to the nearest directory that has it.
/// Directories that repeat a name are for different hosts, and never meet.
public struct UnitProject {
  /// One for each directory, and for each further source of a unit.
  public private(set) var hosts: [HostUnits]
  /// The position of each among all hosts of the run.
  let positions: [Int]
  private let directories: [ProjectDirectory]
  private let layout: ProjectLayout

  /// The indices of the hosts that repeat no name.
  public var common: [Int] { layout.common }

  /// A graph takes so many files from other directories, besides as many as it has. Without a limit, the time for
  /// directories that repeat names would grow with the square of their number.
  private static let mostBorrowed: Int = 256

  /// One for each manager that has units, the system's first. Nodes and roots are whole by themselves.
  public static func all(of hosts: [HostUnits]) -> [UnitProject] {
    projects(of: hosts, for: ProjectDirectory.Manager.allCases.map { [$0] })
  }

  /// Returns the graphs in which the units of a user's manager meet those that only seem to be a user's.
  static func graphsOfAllUserUnits(in hosts: [HostUnits]) -> [HostUnits] {
    guard let stock = hosts.first(where: { $0.stock.manager == .user })?.stock else { return [] }
    let mixed = projects(of: hosts, for: [[.user, .likelyUser]]).filter {
      $0.directories.contains { $0.manager == .likelyUser }
    }
    return mixed.flatMap(\.graphs).map { graph in
      var graph = graph
      graph.stock = stock
      return graph
    }
  }

  private static func projects(of hosts: [HostUnits], for managers: [[ProjectDirectory.Manager]])
    -> [UnitProject]
  {
    let workingDirectory = WorkingFolder()
    let open = hosts.indices.filter {
      hosts[$0].node == nil && hosts[$0].root == nil && !hosts[$0].hasUnknownName
        && !hosts[$0].files.entries.isEmpty
    }
    let read = open.map {
      (position: $0, directory: ProjectDirectory(hosts[$0], workingDirectory: workingDirectory))
    }
    return managers.compactMap { managers in
      let own = read.filter { managers.contains($0.directory.manager) }
      return own.isEmpty
        ? nil : UnitProject(at: own.map(\.position), among: hosts, directories: own.map(\.directory))
    }
  }

  private init(at positions: [Int], among all: [HostUnits], directories: [ProjectDirectory]) {
    let hosts = positions.map { all[$0] }
    (self.hosts, self.positions, self.directories) = (hosts, positions, directories)
    layout = ProjectLayout(directories, originals: hosts.indices.filter { !hosts[$0].isAlternative })
  }

  /// One for each environment of several directories, or that is tied to others. No file is asked about in two.
  var graphs: [HostUnits] { layout.groups.compactMap(graph(of:)) }

  /// The graphs of two roles that repeat a unit, although one needs the other. One host may well have both.
  var graphsOfRivalRoles: [HostUnits] {
    hosts.indices.flatMap { index in
      layout.rivalRoles(neededBy: index).compactMap { rival in
        var other = hosts[rival]
        other.files.entries.removeAll { directories[index].files.contains($0.path) }
        return HostUnits(joining: [hosts[index], other])
      }
    }
  }

  /// Tells each host what the directories that may be installed with it have and name.
  ///
  /// - Parameter mentions: For each service, the positions of the run's hosts whose files name it.
  mutating func introduceDirectories(mentions: [String: [Int]]) {
    let indices = Dictionary(uniqueKeysWithValues: zip(positions, positions.indices))
    let indicesByPath = Dictionary(zip(directories.map(\.path), directories.indices)) { first, _ in first }
    for (index, directory) in directories.enumerated() {
      hosts[index].isRivalDirectory = { [layout] path in
        path != directory.path && indicesByPath[path].map { layout.isRival($0, of: index) } == true
      }
      let isBeside = { [layout] (position: Int) in
        indices[position].map { $0 != index && !layout.isRival($0, of: index) } ?? true
      }
      hosts[index].stock.namedInProject = directory.provided.filter { name in
        mentions[name, default: []].prefix(Self.mostBorrowed).contains(where: isBeside)
      }
      let triggers = directory.provided.filter { $0.hasSuffix(".service") }.flatMap { service in
        ["socket", "timer", "path"].map { String(service.dropLast("service".count)) + $0 }
      }
      hosts[index].stock.unitsOfOtherHosts = directory.named.union(triggers).filter {
        layout.isOnlyOfRivals($0, of: index)
      }
    }
  }

  /// The nearest directories with the units that one names.
  public func needs(of index: Int) -> [Int] { layout.needs(of: index) }

  /// Some directories with those that they need or that name their units, the nearest first; `nil` if that is only one.
  func graph(of own: [Int]) -> HostUnits? {
    var files: Set<String> = Set(own.flatMap { directories[$0].files })
    var room: Int = Self.mostBorrowed + files.count
    var seen: Set<Int> = Set(own)
    var borrowed: [HostUnits] = []
    var queue = own.flatMap { layout.needs(of: $0, includingMisspelt: true) }[...]
    queue += own.flatMap { layout.dependants(of: $0, limit: room) }
    queue += own.first.map(layout.delayingDirectories(around:)) ?? []
    while let next = queue.popFirst() {
      guard seen.insert(next).inserted, hosts[next].files.entries.count <= room,
        directories[next].files.isDisjoint(with: files)
      else { continue }
      room -= hosts[next].files.entries.count
      files.formUnion(directories[next].files)
      borrowed.append(hosts[next])
      queue += needs(of: next)
    }
    return own.count + borrowed.count > 1 ? HostUnits(joining: own.map { hosts[$0] }, with: borrowed) : nil
  }
}

extension HostUnits {
  /// The units of several directories of one run; `nil` without any. Only the files of `parts` are asked about.
  public init?(joining parts: [HostUnits], with others: [HostUnits] = []) {
    guard let first = parts.first else { return nil }
    self = first
    self.parts = parts
    isRivalDirectory = { path in parts.allSatisfy { $0.isRivalDirectory(path) } }
    stock.isJoined = true
    stock.namedInProject = Set(parts.flatMap(\.stock.namedInProject))
    stock.unitsOfOtherHosts = Set(parts.flatMap(\.stock.unitsOfOtherHosts))
    let all: [HostUnits] = parts + others
    companions = first.companions.withQuadlets(of: all.map(\.companions))
    let ofQuadlets: Set<SourceID> = Set(companions.files.map(\.source))
    let entries: [UnitFolderEntry] = all.flatMap(\.files.entries).filter { !ofQuadlets.contains($0.source) }
    let asked: Set<SourceID> = Set(parts.flatMap(\.sources).filter(\.isAsked).map(\.source))
    files = LintTarget(
      entries + companions.entries, asked: asked.intersection(ofQuadlets.union(entries.map(\.source))))
    loaded = nil
  }
}
