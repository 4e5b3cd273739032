internal import CompanionLint
internal import Diagnostics
internal import UnitGraphs
internal import UnitLint

/// Which directories of one manager's units share a graph. A name that one directory has leads there. Directories that
/// repeat a name are for different hosts, and never meet.
public struct UnitProject {
  /// One for each directory, and for each further source of a unit.
  public let hosts: [HostUnits]
  /// The indices of those that repeat no name.
  public private(set) var common: [Int] = []
  private let directories: [ProjectDirectory]
  private var providers: [String: [Int]] = [:]
  /// By unit: the common directories that name it.
  private var dependants: [String: [Int]] = [:]

  /// A graph takes so many files from other directories, besides as many as it has. Without a limit, the time for
  /// directories that repeat names would grow with the square of their number.
  private static let mostBorrowed: Int = 256

  /// One for each manager that has units, the system's first. Nodes and roots are whole by themselves.
  public static func all(of hosts: [HostUnits]) -> [UnitProject] {
    let open: [HostUnits] = hosts.filter { $0.node == nil && $0.root == nil && !$0.files.entries.isEmpty }
    let read: [(HostUnits, ProjectDirectory)] = open.map { ($0, ProjectDirectory($0)) }
    return ProjectDirectory.Manager.allCases.compactMap { manager in
      let own: [(HostUnits, ProjectDirectory)] = read.filter { $0.1.manager == manager }
      return own.isEmpty ? nil : UnitProject(own.map(\.0), own.map(\.1))
    }
  }

  private init(_ hosts: [HostUnits], _ directories: [ProjectDirectory]) {
    (self.hosts, self.directories) = (hosts, directories)
    let originals: [Int] = hosts.indices.filter { !hosts[$0].isAlternative }
    var counts: [String: Int] = [:]
    for index in originals {
      for file in directories[index].files { counts[file, default: 0] += 1 }
      for name in directories[index].provided { providers[name, default: []].append(index) }
    }
    common = originals.filter { index in directories[index].files.allSatisfy { counts[$0] == 1 } }
    for index in common {
      for name in directories[index].named { dependants[name, default: []].append(index) }
    }
  }

  /// One for the common directories, and one for each other that is tied to any. No file is asked about in two.
  static func graphs(of hosts: [HostUnits]) -> [HostUnits] {
    guard hosts.count > 1 else { return [] }
    return all(of: hosts).flatMap { (project: UnitProject) -> [HostUnits] in
      let apart: [[Int]] = Set(project.hosts.indices).subtracting(project.common).sorted().map { [$0] }
      return ([project.common] + apart).compactMap(project.graph(of:))
    }
  }

  /// The directories that alone have a unit which one names.
  public func needs(of index: Int) -> [Int] {
    Set(directories[index].named.compactMap { providers[$0]?.count == 1 ? providers[$0]?.first : nil })
      .sorted()
  }

  /// Some directories with those that they need or that name their units, the nearest first; `nil` if that is only one.
  func graph(of own: [Int]) -> HostUnits? {
    var files: Set<String> = Set(own.flatMap { directories[$0].files })
    var room: Int = Self.mostBorrowed + files.count
    var seen: Set<Int> = Set(own)
    var borrowed: [HostUnits] = []
    var queue: ArraySlice<Int> = own.flatMap(needs(of:))[...]
    for name in own.flatMap({ directories[$0].provided.sorted() }) {
      queue += dependants[name, default: []].prefix(room)
    }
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
    stock.isJoined = true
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
