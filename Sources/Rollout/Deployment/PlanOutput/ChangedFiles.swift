internal import Bundles
internal import FleetAccess
internal import NodeDescriptions

/// The files that a plan adds, changes or removes on any node, in a bounded number of lines.
struct ChangedFiles {
  private enum Change: String, CaseIterable {
    case added, changed, removed

    var sign: String {
      switch self {
      case .added: "+"
      case .changed: "~"
      case .removed: "-"
      }
    }
  }

  private struct File {
    let components: [Substring]
    let change: Change
  }

  /// The maximum number of lines below the heading.
  static let lineLimit: Int = 20

  /// The files, sorted by path.
  private let files: [File]

  /// Merges the changes of several nodes. A file with different kinds of change counts as changed.
  init(_ plans: [ReleasePlan]) {
    var changes: [String: Change] = [:]
    for plan in plans {
      for (change, paths) in zip(Change.allCases, [plan.added, plan.changed, plan.removed]) {
        // The plan says in words what changes in the release's description.
        for path in paths where path != ReleaseDescription.path {
          let isConsistent = changes[path, default: change] == change
          changes[path] = isConsistent ? change : .changed
        }
      }
    }
    files = changes.sorted { $0.key < $1.key }.map { path, change in
      File(components: path.split(separator: "/"), change: change)
    }
  }

  /// A heading, and a line for each file. If there are too many files, the largest directories get one line
  /// each.
  var lines: [String] {
    guard !files.isEmpty else { return [] }
    let groups = groupsWithinLineLimit()
    let hint = groups.count < files.count ? " (--format json lists all \(files.count))" : ""
    return ["files that change\(hint):"] + groups.map { terminalSafe("  " + Self.line(for: $0)) }
  }

  /// Returns the files in at most `lineLimit` groups, sorted by path. It splits the smallest directories
  /// first.
  private func groupsWithinLineLimit() -> [[File]] {
    var pending = [files]
    var finished: [[File]] = []
    while let smallestIndex = pending.indices.min(by: { pending[$0].count < pending[$1].count }) {
      let group = pending.remove(at: smallestIndex)
      let depth = Self.commonDirectory(of: group).count
      let subgroups = group.grouped { $0.components.prefix(depth + 1) }
      if subgroups.count > 1, pending.count + finished.count + subgroups.count <= Self.lineLimit {
        pending += subgroups
      } else {
        finished.append(group)
      }
    }
    return finished.sorted { $0[0].components.lexicographicallyPrecedes($1[0].components) }
  }

  /// Returns the path components of the deepest directory that contains all these files.
  private static func commonDirectory(of group: [File]) -> ArraySlice<Substring> {
    group.reduce(group[0].components.dropLast()) { common, file in
      let pairs = Array(zip(common, file.components.dropLast()))
      return common.prefix(pairs.prefix { $0 == $1 }.count)
    }
  }

  /// Returns the line for a group: the path of its only file, or its directory and the number of changes of
  /// each kind.
  private static func line(for group: [File]) -> String {
    guard group.count > 1 else {
      return "\(group[0].change.sign) /\(group[0].components.joined(separator: "/"))"
    }
    let totals = Change.allCases
      .map { change in (change: change, count: group.count { $0.change == change }) }
      .filter { $0.count > 0 }
    let overallChange = totals.count == 1 ? totals[0].change : .changed
    let directory = commonDirectory(of: group).map { "\($0)/" }.joined()
    let summary = totals.map { "\($0.count) \($0.change.rawValue)" }.joined(separator: ", ")
    return "\(overallChange.sign) /\(directory)  \(summary)"
  }
}
