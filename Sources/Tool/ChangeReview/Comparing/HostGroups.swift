internal import UnitInspection

/// The directories that boot together: those of which one names a unit of another, before or after a change. Both
/// versions have the same groups, so that no unit seems to come or go with a dependency.
struct HostGroups<Key: Hashable> {
  private var neighbours: [Key: [Key]] = [:]

  init(_ versions: [[Key: TreeLint.Directory]]) {
    for version in versions {
      let common: [Key: TreeLint.Directory] = version.filter { key, _ in
        versions.allSatisfy { $0[key] == nil || $0[key]?.project != nil }
      }
      let keys: [String?: Key] = Dictionary(common.map { ($1.units.directory, $0) }) { first, _ in first }
      for (key, directory) in common {
        for other in directory.needs.compactMap({ keys[$0] }) {
          neighbours[key, default: []].append(other)
          neighbours[other, default: []].append(key)
        }
      }
    }
  }

  /// Each key is in one group.
  func groups(of keys: [Key]) -> [[Key]] {
    var seen: Set<Key> = []
    return keys.compactMap { first in
      var (group, open): ([Key], [Key]) = ([], [first])
      while let key = open.popLast() {
        guard seen.insert(key).inserted else { continue }
        group.append(key)
        open += neighbours[key, default: []]
      }
      return group.isEmpty ? nil : group
    }
  }
}
