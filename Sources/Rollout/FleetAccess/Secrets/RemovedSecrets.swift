internal import Diagnostics
public import FleetModel
public import NodeConnections
public import SecretStore

/// The secrets that `secrets remove` has taken out of the store, but that a node still has.
///
/// A secret that is merely absent from the profile is not deleted, because the profile may be an old one.
public struct RemovedSecrets: Sendable {
  private let keys: [SecretHistory.Key]
  /// The removed secrets that neither the active release nor a kept one needs.
  public let deletableKeys: [SecretHistory.Key]
  /// The paths of the deletable secrets on NixOS, where files stay after their system is deleted.
  public let leftoverPaths: [String]

  /// Finds the removed secrets that a node still has, and decides which of them can be deleted.
  public init(on node: FleetNode, answer: NodeAnswer, store: SecretFolder) {
    let history = node.secretHistory(from: answer) ?? SecretHistory()
    let declaredKeys = Set(node.secrets.files.compactMap(\.historyKey))
    keys = history.entries.keys.filter { !declaredKeys.contains($0) && store.hasRemoved($0) }.sorted()
    guard !keys.isEmpty, answer.status?.unconfirmed == nil,
      let neededFiles = answer.history.secretFiles(ofReleases: Self.releaseDigests(on: node, answer: answer))
    else {
      deletableKeys = []
      leftoverPaths = []
      return
    }
    let neededNames = Set(neededFiles.values.joined())
    deletableKeys = keys.filter { key in
      !history.activeKeys.contains(key) && neededNames.isDisjoint(with: Self.names(of: [key]))
    }
    let deletableNames = Set(Self.names(of: deletableKeys))
    let deliveredPaths = answer.history.changes.flatMap { change in
      change.secretFiles.filter { !deletableNames.isDisjoint(with: $0.value) }.keys
    }
    let neededPaths = Array(neededFiles.keys) + node.secrets.paths
    leftoverPaths = node.system.isWholeSystem ? Set(deliveredPaths).subtracting(neededPaths).sorted() : []
  }

  /// Returns the digests of a node's active release and of those that it keeps for a rollback.
  private static func releaseDigests(on node: FleetNode, answer: NodeAnswer) -> [String] {
    guard node.system.isWholeSystem else { return answer.kept.bundles }
    var systems = answer.status?.keptSystems ?? []
    if let activeSystem = answer.status?.release { systems.append(activeSystem) }
    return systems.map(\.digest)
  }

  public var isEmpty: Bool { keys.isEmpty }
  public var deletableNames: [String] { Self.names(of: deletableKeys) }
  /// The names of the removed secrets that cannot be deleted yet.
  public var retainedNames: [String] { Self.names(of: keys.filter { !deletableKeys.contains($0) }) }

  /// Returns the distinct names of the secrets at these paths in the secret store, sorted.
  private static func names(of keys: [SecretHistory.Key]) -> [String] {
    Set(keys.compactMap { SecretFile($0)?.secret?.description }).sorted()
  }

  /// Returns the removed secrets of each node that still has any.
  public static func find(
    on nodes: [FleetNode], snapshot: FleetSnapshot, store: SecretFolder
  ) -> [Name: RemovedSecrets] {
    nodes.reduce(into: [:]) { secretsByNode, node in
      guard let answer = snapshot[node.name], !node.identityFindings(for: answer).hasErrors else { return }
      let removed = RemovedSecrets(on: node, answer: answer, store: store)
      if !removed.isEmpty { secretsByNode[node.name] = removed }
    }
  }
}
