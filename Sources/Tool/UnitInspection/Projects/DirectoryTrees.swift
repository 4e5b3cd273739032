internal import Diagnostics
internal import UnitLint

/// The nested trees in which the directories of a project lie. A tree is a directory with everything below it.
struct DirectoryTrees {
  /// How far a directory is from the top of a tree. A backup is further than any other directory.
  struct Distance: Comparable {
    let isInCopy: Bool
    let depth: Int

    static func < (left: Distance, right: Distance) -> Bool {
      left.isInCopy == right.isInCopy ? left.depth < right.depth : right.isInCopy
    }
  }

  /// For each directory, the numbers of the trees that contain it and its distance in each, the outermost first.
  let enclosing: [[(tree: Int, distance: Distance)]]

  /// - Parameter paths: The absolute path of each directory.
  init(_ paths: [String]) {
    let components = paths.map { $0.pieces(at: "/") }
    let first = components.first ?? []
    let sharedCount = components.map { zip($0, first).prefix { $0 == $1 }.count }.min() ?? 0
    var numbers: [ArraySlice<Substring>: Int] = [:]
    enclosing = components.map { path in
      (sharedCount...path.count).map { length in
        let tree = numbers[path[sharedCount..<length]] ?? numbers.count
        numbers[path[sharedCount..<length]] = tree
        let isInCopy = path[length...].contains(where: CopiedDirectory.isNameOfCopy)
        return (tree, Distance(isInCopy: isInCopy, depth: path.count - length))
      }
    }
  }
}

/// For each tree and name, the directories in that tree that have the name.
struct NameHolders {
  struct Holders {
    /// The directories that are nearest to the top of the tree.
    var nearest: [Int]
    var distance: DirectoryTrees.Distance
    /// The number of directories with the name, with and without those in backups.
    var count: Int = 0
    var countOutsideCopies: Int = 0
  }

  private struct Key: Hashable {
    let name: String
    let tree: Int
  }

  private var holders: [Key: Holders] = [:]

  subscript(name: String, in tree: Int) -> Holders? { holders[Key(name: name, tree: tree)] }

  mutating func add(_ names: Set<String>, of directory: Int, in trees: DirectoryTrees) {
    for name in names {
      for (tree, distance) in trees.enclosing[directory] {
        let key = Key(name: name, tree: tree)
        var known = holders.removeValue(forKey: key) ?? Holders(nearest: [], distance: distance)
        known.count += 1
        if !distance.isInCopy { known.countOutsideCopies += 1 }
        if distance < known.distance { (known.nearest, known.distance) = ([], distance) }
        if distance == known.distance { known.nearest.append(directory) }
        holders[key] = known
      }
    }
  }
}
