internal import FleetAccess
internal import Bundles

/// The files that a plan adds, changes or removes on any node, in a bounded number of lines.
struct ChangedFiles {
  private enum Change: String, CaseIterable {
    case added, changed, removed

    var sign: String { self == .added ? "+" : self == .changed ? "~" : "-" }
  }

  private struct File {
    let names: [Substring]
    let change: Change
  }

  /// Most lines of the list.
  static let lineLimit = 20

  /// In order of path.
  private let files: [File]

  init(_ plans: [ReleasePlan]) {
    var changes: [String: Change] = [:]
    for plan in plans {
      for (change, paths) in zip(Change.allCases, [plan.added, plan.changed, plan.removed]) {
        for path in paths { changes[path] = changes[path] ?? change == change ? change : .changed }
      }
    }
    files = changes.sorted { $0.key < $1.key }.map {
      File(names: $0.key.split(separator: "/"), change: $0.value)
    }
  }

  /// A heading, and a line for each file. If they are too many, the fullest directories get one line each.
  var lines: [String] {
    guard !files.isEmpty else { return [] }
    var (open, closed) = ([files], [[File]]())
    while let smallest = open.indices.min(by: { open[$0].count < open[$1].count }) {
      let group = open.remove(at: smallest)
      let depth = Self.directory(of: group).count
      let parts = group.grouped { $0.names.prefix(depth + 1) }
      if parts.count > 1, open.count + closed.count + parts.count <= Self.lineLimit {
        open += parts
      } else {
        closed.append(group)
      }
    }
    let rest = closed.count < files.count ? " (--format json lists all \(files.count))" : ""
    return ["files that change\(rest):"]
      + closed.sorted { $0[0].names.lexicographicallyPrecedes($1[0].names) }.map {
        terminalSafe("  " + Self.line($0))
      }
  }

  /// The deepest one that has all these files.
  private static func directory(of group: [File]) -> ArraySlice<Substring> {
    group.reduce(group[0].names.dropLast()) { common, file in
      common.prefix(Array(zip(common, file.names.dropLast())).prefix { $0.0 == $0.1 }.count)
    }
  }

  private static func line(_ group: [File]) -> String {
    guard group.count > 1 else { return "\(group[0].change.sign) /\(group[0].names.joined(separator: "/"))" }
    let counts = Change.allCases.map { change in (change, group.count { $0.change == change }) }.filter {
      $0.1 > 0
    }
    return "\((counts.count == 1 ? counts[0].0 : .changed).sign) /"
      + directory(of: group).map { "\($0)/" }.joined()
      + "  " + counts.map { "\($0.1) \($0.0.rawValue)" }.joined(separator: ", ")
  }
}
