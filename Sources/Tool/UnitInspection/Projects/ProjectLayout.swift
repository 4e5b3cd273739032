internal import SystemdUnits
internal import UnitGraphs

/// Tells which directories of a project belong together, from their paths and the names that they repeat.
///
/// A directory that repeats a file of another marks an environment: the largest tree around it without the other. So
/// `prod` and `staging` are two environments, and each is judged as if it were linted alone. The whole project is the
/// outermost one.
struct ProjectLayout {
  /// The directories of each environment. One that is part of none, such as a second source of a unit, stands alone.
  private(set) var groups: [[Int]] = []
  /// The directories that repeat no file of any other, except of backups.
  private(set) var common: [Int] = []

  private let directories: [ProjectDirectory]
  private let trees: DirectoryTrees
  private var files: NameHolders = .init()
  private var providers: NameHolders = .init()
  private var allProviders: [String: [Int]] = [:]
  private var namesByOutline: [Int: [UnitName]] = [:]
  /// For each directory, the environments that contain it, the outermost first.
  private var environments: [[Int]] = []
  private var filesByEnvironment: [Int: Set<String>] = [:]
  private var delayingByEnvironment: [Int: [Int]] = [:]
  /// For each tree and unit, the directories that name the unit and find it in no smaller tree.
  private var dependantsByTree: [Int: [String: [Int]]] = [:]

  /// The number of candidates that are compared for one name. It keeps the time linear in the number of directories.
  private static let candidateLimit: Int = 64

  /// - Parameter originals: The directories that are not further sources of another's units.
  init(_ directories: [ProjectDirectory], originals: [Int]) {
    self.directories = directories
    trees = DirectoryTrees(directories.map(\.path))
    for index in originals {
      files.add(directories[index].files, of: index, in: trees)
      providers.add(directories[index].provided, of: index, in: trees)
      for name in directories[index].provided { allProviders[name, default: []].append(index) }
    }
    for name in allProviders.keys.sorted().compactMap({ UnitName($0) }) {
      namesByOutline[NameLikeness.outline(of: name), default: []].append(name)
    }
    findEnvironments(of: originals)
    for index in originals { recordDependencies(of: index) }
  }

  /// Returns the nearest directory for each unit that a directory names, or seems to misspell.
  func needs(of index: Int, includingMisspelt: Bool = false) -> [Int] {
    let named = directories[index].named
    let names = Array(named) + (includingMisspelt ? named.flatMap(meantNames(for:)) : [])
    // A directory that several hosts share is checked in the graph of each of them, and so chooses none.
    let choices = names.compactMap { nearestProviders(of: $0, around: index) }.filter {
      $0.directories.count == 1 || !isOnlyHolder(index, in: $0.tree)
    }
    return Set(choices.compactMap { mostAlike(to: index, among: $0.directories) }).sorted()
  }

  /// Returns the one of some equally near directories whose path ends like another's, as `db_staging` does for
  /// `web_staging`. Of several, it is the one with the shortest path.
  private func mostAlike(to index: Int, among candidates: [Int]) -> Int? {
    let own = directories[index].path.utf8.reversed()
    let ranks = candidates.prefix(Self.candidateLimit).filter { !isRival($0, of: index) }.map { candidate in
      let path = directories[candidate].path.utf8
      return (-zip(own, path.reversed()).prefix { $0 == $1 }.count, path.count, candidate)
    }
    return ranks.min(by: <)?.2
  }

  /// Returns the directories that name a unit of one, the nearest first, and at most `limit` for each unit and tree.
  func dependants(of index: Int, limit: Int) -> [Int] {
    let names = directories[index].provided.sorted()
    return trees.enclosing[index].reversed().flatMap { tree, _ in
      names.flatMap { dependantsByTree[tree]?[$0]?.prefix(limit) ?? [] }
    }.filter { !isRival($0, of: index) }
  }

  /// Returns the directories of the environments around one that delay a unit of systemd. They can close a cycle with it,
  /// although neither names the other.
  func delayingDirectories(around index: Int) -> [Int] {
    environments[index].reversed().flatMap { delayingByEnvironment[$0]?.prefix(Self.candidateLimit) ?? [] }
  }

  /// Returns whether a unit exists, but only in directories for other hosts than those of one.
  func isOnlyOfRivals(_ name: String, of index: Int) -> Bool {
    guard let holders = allProviders[name], holders.count <= Self.candidateLimit else { return false }
    return holders.allSatisfy { isRival($0, of: index) }
  }

  /// Returns the Ansible roles beside a directory's own that repeat one of its files, and alone have a unit that it names.
  func rivalRoles(neededBy index: Int) -> [Int] {
    guard let roles = directories[index].rolesDirectory else { return [] }
    let names = directories[index].named.filter { isOnlyOfRivals($0, of: index) }
    let holders = names.compactMap { allProviders[$0] }.filter { $0.count == 1 }.joined()
    return Set(holders).filter { directories[$0].rolesDirectory == roles }.sorted()
  }

  /// Returns whether two directories, or the environments that they do not share, repeat a file.
  func isRival(_ other: Int, of index: Int) -> Bool {
    let sharedCount = zip(environments[index], environments[other]).prefix { $0 == $1 }.count
    let sides = [index, other].map { directory in
      environments[directory].dropFirst(sharedCount).first.flatMap { filesByEnvironment[$0] }
        ?? directories[directory].files
    }
    return !sides[0].isDisjoint(with: sides[1])
  }

  private mutating func findEnvironments(of originals: [Int]) {
    let tops = Set(
      originals.flatMap(treesThatRepeatFiles(of:)) + trees.enclosing.prefix(1).map { $0[0].tree })
    environments = trees.enclosing.map { $0.map(\.tree).filter(tops.contains) }
    common = originals.filter { isOnlyHolder($0, in: environments[$0][0]) }
    var members: [Int: [Int]] = [:]
    for index in originals {
      let environment = environments[index][environments[index].count - 1]
      for enclosing in environments[index] {
        filesByEnvironment[enclosing, default: []].formUnion(directories[index].files)
      }
      guard isOnlyHolder(index, in: environment) else { continue }
      members[environment, default: []].append(index)
      if directories[index].delaysSystemUnits {
        delayingByEnvironment[environment, default: []].append(index)
      }
    }
    let alone = Set(directories.indices).subtracting(members.values.joined())
    groups = members.sorted { $0.key < $1.key }.map(\.value) + alone.sorted().map { [$0] }
  }

  /// Returns the trees around a directory beside which one of its files exists again. A backup does not repeat the files
  /// of its original.
  private func treesThatRepeatFiles(of index: Int) -> [Int] {
    zip(trees.enclosing[index], trees.enclosing[index].dropFirst()).filter { outer, inner in
      let count: KeyPath<NameHolders.Holders, Int> = outer.distance.isInCopy ? \.count : \.countOutsideCopies
      return directories[index].files.contains {
        files[$0, in: outer.tree]?[keyPath: count] != files[$0, in: inner.tree]?[keyPath: count]
      }
    }.map(\.1.tree)
  }

  /// Returns whether no other directory of a tree, except a backup, has any file of one.
  private func isOnlyHolder(_ index: Int, in tree: Int) -> Bool {
    directories[index].files.allSatisfy { file in
      guard let holders = files[file, in: tree], holders.nearest == [index] else { return false }
      return (holders.distance.isInCopy ? holders.count : holders.countOutsideCopies) == 1
    }
  }

  private mutating func recordDependencies(of index: Int) {
    // Of several directories with the same files, only the nearest speaks for a tree.
    let represented = trees.enclosing[index].map(\.tree).filter { tree in
      directories[index].files.allSatisfy { files[$0, in: tree]?.nearest == [index] }
    }
    for name in directories[index].named {
      guard let tree = nearestProviders(of: name, around: index)?.tree, represented.contains(tree) else {
        continue
      }
      dependantsByTree[tree, default: [:]][name, default: []].append(index)
    }
  }

  /// Returns the smallest tree around a directory that has a unit, and the nearest directories with it there.
  private func nearestProviders(of name: String, around index: Int) -> (tree: Int, directories: [Int])? {
    for (tree, _) in trees.enclosing[index].reversed() {
      if let holders = providers[name, in: tree] { return (tree, holders.nearest) }
    }
    return nil
  }

  /// Returns the units of the project that a name may be a misspelling of.
  private func meantNames(for word: String) -> [String] {
    guard let name = UnitName(word), !StockKnowledge.standard.has(name) else { return [] }
    let candidates = namesByOutline[NameLikeness.outline(of: name), default: []].prefix(Self.candidateLimit)
    return candidates.filter { NameLikeness.isMisspelt(name, for: $0) }.map(\.description)
  }
}
