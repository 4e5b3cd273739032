internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// The data directories that gain or lose their service in a rollout, with their contents on the nodes.
struct DataChanges: Sendable {
  struct Directory: Sendable {
    let node: Name
    let path: String
    let content: DirectoryContent
    /// Whether the node's active release uses the directory.
    let isInUse: Bool

    var lastWriteDescription: String { "last written at " + Timestamp(secondsSince1970: content.newest).text }
  }

  /// The directories that the next release uses and the active one does not.
  var gained: [Directory] = []
  /// The directories with data that no service in their node's profile uses, even on nodes that do not change.
  var leftBehind: [Directory] = []
  /// The reason for each node whose directories could not be inspected.
  var inspectionErrors: [Name: String] = [:]
  /// The nodes' answers, including those of nodes that were queried only for their data.
  var snapshot: FleetSnapshot = .init()

  /// The gained directories that hold a copy of a directory that is left behind.
  var copies: [Directory] {
    gained.filter { directory in leftBehind.contains { directory.content.isCopy(of: $0.content) } }
  }

  /// Returns the paths with data that the node's active release uses and its next release does not.
  func pathsLeftBehind(on node: Name) -> [String] {
    leftBehind.filter { $0.node == node && $0.isInUse }.map(\.path)
  }

  /// Returns the paths of the directories that the node starts to use, and that have no data.
  func emptyGainedPaths(on node: Name) -> [String] {
    gained.filter { $0.node == node && isEmpty($0) }.map(\.path)
  }

  /// Returns the directories that the node starts to use, and that already have data.
  func gainedDirectoriesWithData(on node: Name) -> [Directory] {
    gained.filter { $0.node == node && !isEmpty($0) }
  }

  /// Returns whether a data directory that a service starts to use has no files. Old data directories inside it do not
  /// count, because the service does not look there.
  func isEmpty(_ directory: Directory) -> Bool {
    let subdirectories = leftBehind.filter { other in
      other.node == directory.node && other.content.place.hasPrefix(directory.content.place + "/")
    }
    return directory.content.files <= subdirectories.map(\.content.files).reduce(0, +)
  }

  /// Returns the directories that lose their service and whose data may belong in `target`, the likeliest first.
  func possibleSources(of target: Directory) -> [Directory] {
    let sourcesAtSamePath = leftBehind.filter { $0.path == target.path }
      .sorted { $0.content.newest > $1.content.newest }
    guard isEmpty(target) else {
      return sourcesAtSamePath.prefix(1).filter { target.content.lags(behind: $0.content) }
    }
    let targetsOnNode = gained.filter { $0.node == target.node }
    let otherSources = leftBehind.filter { source in
      source.isInUse && source.path != target.path
        && !targetsOnNode.contains { $0.content.isCopy(of: source.content) }
    }
    let rankedSources = otherSources.map { source -> (source: Directory, rank: [Int]) in
      let scores = target.similarityScores(to: source)
      let suitsAnotherTarget = targetsOnNode.contains { other in
        scores.lexicographicallyPrecedes(other.similarityScores(to: source))
      }
      return (source, [suitsAnotherTarget ? 0 : 1] + scores)
    }
    return sourcesAtSamePath
      + rankedSources.sorted { $1.rank.lexicographicallyPrecedes($0.rank) }.map(\.source)
  }
}

extension DataChanges.Directory {
  /// Returns scores for how similar the paths and nodes of two directories are, the most significant first.
  ///
  /// They decide only which directory a help text names first.
  fileprivate func similarityScores(to other: Self) -> [Int] {
    let equalComponents = zip(path.split(separator: "/"), other.path.split(separator: "/")).count { $0 == $1 }
    let prefixLength = Array(zip(path, other.path)).prefix { $0 == $1 }.count
    let suffixLength = Array(zip(path.reversed(), other.path.reversed())).prefix { $0 == $1 }.count
    return [
      path == other.path ? 1 : 0, node == other.node ? 1 : 0, equalComponents, prefixLength + suffixLength,
    ]
  }
}
