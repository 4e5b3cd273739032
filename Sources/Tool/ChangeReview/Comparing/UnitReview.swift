internal import Diagnostics
internal import UnitInspection

/// What a change does to the units that the repository has as files.
struct UnitReview {
  private typealias Host = TreeLint.Directory

  /// A directory, or the file in which a version of it differs.
  private struct Key: Hashable {
    var path: String
    let isFile: Bool
  }

  private let trees: TreePair
  private let base: TreeLint
  private let head: TreeLint

  init(_ trees: TreePair) {
    self.trees = trees
    (base, head) = (TreeLint(trees.base), TreeLint(trees.head))
  }

  var changes: [Change] {
    let new = head.findings.without(base.findings, file: trees.next)
    let hidden = head.failures.isEmpty ? HiddenFindings.find(in: trees, base: base, head: head) : []
    return new.map { $0.change() } + hidden.map { $0.change(isHidden: true) } + boots + omissions + unread
  }

  /// Changed files that lint leaves out.
  private var unread: [Change] {
    head.unread.sorted { $0.key < $1.key }.compactMap { path, place in
      guard trees.changed.contains(where: { $0.isWithin(path) }) else { return nil }
      return .notReviewed(
        path, "lint leaves it out (\(own: place.reason))", gap: place.isFailure ? .findings : nil)
    }
  }

  private var omissions: [Change] {
    let failed = head.failures.map {
      Change.notReviewed($0.directory, "lint fails: \(name: $0.message)", gap: .findings)
    }
    let mended = base.failures.filter { former in !head.failures.contains { $0.directory == former.directory }
    }
    return failed
      + mended.map {
        .notReviewed(
          $0.directory, "all its findings count as new, because lint fails at the base: \(name: $0.message)")
      }
  }

  private var boots: [Change] {
    let new = Self.hosts(of: head, in: trees.head)
    var old = Self.hosts(of: base, in: trees.base)
    for key in old.keys.sorted(by: { $0.path < $1.path }) where new[key] == nil {
      guard let path = key.isFile ? trees.renames[key.path] : trees.destination(of: key.path),
        case let next = Key(path: path, isFile: key.isFile), old[next] == nil
      else { continue }
      old[next] = old.removeValue(forKey: key)
    }
    let keys: [Key] = Set(old.keys).union(new.keys).sorted { $0.path < $1.path }
    let failed = (base.failures + head.failures).map(\.directory)
    func isKnown(_ key: Key) -> Bool {
      old[key] != nil && new[key] != nil || !failed.contains(where: key.path.isWithin)
    }
    func isChanged(_ key: Key) -> Bool { old[key].flatMap { new[key]?.units.hasFiles(of: $0.units) } != true }
    func compare(_ group: [Key]) -> [Change] {
      guard let key = group.first(where: isChanged) else { return [] }
      let (former, next): ([Host], [Host]) = (group.compactMap { old[$0] }, group.compactMap { new[$0] })
      let (before, after) = (Self.version(of: former, in: trees.base), Self.version(of: next, in: trees.head))
      guard (before == nil) == former.isEmpty, (after == nil) == next.isEmpty else {
        if group.count > 1 { return group.flatMap { compare([$0]) } }
        return [
          .notReviewed(
            key.path, "the boot of more than \(own: "\(HostConduct.mostUnits)") units is not simulated")
        ]
      }
      var boot = BootChanges(base: before, head: after, renames: trees.renames)
      boot.unread = Set(trees.renames.filter { head.unread[$0.value] != nil }.keys)
      if keys.count > 1 { boot.directory = key.isFile ? key.path.directory : key.path }
      return boot.changes
    }
    return HostGroups([old, new]).groups(of: keys).flatMap { group in
      compare(group.filter(isKnown).sorted { $0.path < $1.path })
    }
  }

  /// `nil` for directories that cannot be simulated together.
  private static func version(of hosts: [Host], in tree: Snapshot) -> HostVersion? {
    guard let first = hosts.first, hosts.allSatisfy({ $0.project == first.project }),
      let units = hosts.count > 1 ? HostUnits(joining: hosts.map(\.units)) : first.units
    else { return nil }
    return HostVersion(units, registry: first.registry, in: tree)
  }

  private static func hosts(of lint: TreeLint, in tree: Snapshot) -> [Key: Host] {
    var hosts: [Key: Host] = [:]
    for host in lint.hosts {
      let file = host.units.alternative.flatMap(host.registry.path(of:))
      guard let place = file ?? host.units.directory else { continue }
      hosts[Key(path: tree.path(of: place), isFile: file != nil)] = host
    }
    return hosts
  }
}
