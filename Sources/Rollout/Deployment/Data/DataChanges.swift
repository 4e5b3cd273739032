internal import FleetAccess
internal import Encodings
internal import FleetModel
internal import NodeConnections

/// The data directories that get a service in a rollout and those that lose theirs, as the nodes have them.
struct DataChanges: Sendable {
  struct Directory: Sendable {
    let node: Name
    let path: String
    let content: DirectoryContent
    /// Whether the node's active release has it.
    let isInUse: Bool

    var lastWriteDescription: String { "last written at " + Timestamp(secondsSince1970: content.newest).text }
  }

  /// Those that the next release has, and the active one has not.
  var gained: [Directory] = []
  /// Those with data that no service of their node's profile has, also on nodes that do not change.
  var leftBehind: [Directory] = []
  /// Why it is not known what a node has.
  var inspectionErrors: [Name: String] = [:]
  /// With the answers of the nodes that were asked only for this.
  var snapshot: FleetSnapshot = FleetSnapshot()

  /// Those that hold what another one leaves behind.
  var copies: [Directory] {
    gained.filter { new in leftBehind.contains { new.content.isCopy(of: $0.content) } }
  }

  func pathsLeftBehind(on node: Name) -> [String] {
    leftBehind.filter { $0.node == node && $0.isInUse }.map(\.path)
  }
  func emptyGainedPaths(on node: Name) -> [String] {
    gained.filter { $0.node == node && isEmpty($0) }.map(\.path)
  }
  func gainedDirectoriesWithData(on node: Name) -> [Directory] {
    gained.filter { $0.node == node && !isEmpty($0) }
  }

  /// What is left behind further inside is not where the service looks.
  func isEmpty(_ new: Directory) -> Bool {
    let inner: [Directory] = leftBehind.filter {
      $0.node == new.node && $0.content.place.hasPrefix(new.content.place + "/")
    }
    return new.content.files <= inner.reduce(0) { $0 + $1.content.files }
  }

  /// The directories whose data a new one may be meant to have, the likeliest first.
  func possibleSources(of new: Directory) -> [Directory] {
    let namesakes: [Directory] = leftBehind.filter { $0.path == new.path }.sorted {
      $0.content.newest > $1.content.newest
    }
    guard isEmpty(new) else { return namesakes.prefix(1).filter { new.content.lags(behind: $0.content) } }
    let rivals: [Directory] = gained.filter { $0.node == new.node }
    let others: [Directory] = leftBehind.filter { old in
      old.isInUse && old.path != new.path && !rivals.contains { $0.content.isCopy(of: old.content) }
    }
    let ranked: [(old: Directory, rank: [Int])] = others.map { old in
      let own: [Int] = new.likeness(to: old)
      let suitsAnother: Bool = rivals.contains { own.lexicographicallyPrecedes($0.likeness(to: old)) }
      return (old, [suitsAnother ? 0 : 1] + own)
    }
    return namesakes + ranked.sorted { $1.rank.lexicographicallyPrecedes($0.rank) }.map(\.old)
  }
}

extension DataChanges.Directory {
  /// What two have in common, the weightiest first. It decides only which one a help line names first.
  fileprivate func likeness(to other: Self) -> [Int] {
    let (own, theirs): ([Substring], [Substring]) = (
      path.split(separator: "/"), other.path.split(separator: "/")
    )
    let parts: Int = zip(own, theirs).count { $0 == $1 }
    let end: Int = Array(zip(path.reversed(), other.path.reversed())).prefix { $0 == $1 }.count
    let start: Int = Array(zip(path, other.path)).prefix { $0 == $1 }.count
    return [path == other.path ? 1 : 0, node == other.node ? 1 : 0, parts, start + end]
  }
}
