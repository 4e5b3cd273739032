internal import Diagnostics
public import FleetModel
public import NodeConnections
public import SecretStore

/// What a node still has of the secrets that `secrets remove` has taken out of the store. A profile that lacks a secret deletes
/// nothing: it may be an old one.
public struct RemovedSecrets: Sendable {
  private let keys: [SecretHistory.Key]
  /// Those of them that neither the active release nor a kept one needs.
  public let deletableKeys: [SecretHistory.Key]
  /// On NixOS, files stay when their system goes.
  public let leftoverPaths: [String]

  public init(on node: FleetNode, answer: NodeAnswer, store: SecretFolder) {
    let history: SecretHistory = node.secretHistory(from: answer) ?? SecretHistory()
    let declared: Set<SecretHistory.Key> = Set(node.secrets.files.compactMap(\.historyKey))
    keys = history.entries.keys.filter { !declared.contains($0) && store.hasRemoved($0) }.sorted()
    let releases: [String] =
      node.system.isWholeSystem
      ? ((answer.status?.keptSystems ?? []) + [answer.status?.release].compactMap(\.self)).map(\.digest)
      : answer.kept.bundles
    guard !keys.isEmpty, answer.status?.unconfirmed == nil,
      let needed = answer.history.secretFiles(ofReleases: releases)
    else {
      (deletableKeys, leftoverPaths) = ([], [])
      return
    }
    let wanted: Set<String> = Set(needed.values.joined())
    let due: [SecretHistory.Key] = keys.filter {
      !history.activeKeys.contains($0) && wanted.isDisjoint(with: Self.names(of: [$0]))
    }
    let names: Set<String> = Set(Self.names(of: due))
    let paths: Set<String> = Set(
      answer.history.changes.flatMap { $0.secretFiles.filter { !names.isDisjoint(with: $0.value) }.keys })
    self.deletableKeys = due
    leftoverPaths =
      node.system.isWholeSystem ? paths.subtracting(Array(needed.keys) + node.secrets.paths).sorted() : []
  }

  public var isEmpty: Bool { keys.isEmpty }
  public var deletableNames: [String] { Self.names(of: deletableKeys) }
  public var retainedNames: [String] { Self.names(of: keys.filter { !deletableKeys.contains($0) }) }

  private static func names(of keys: [SecretHistory.Key]) -> [String] {
    Set(keys.compactMap { SecretFile($0)?.secret?.description }).sorted()
  }

  /// Returns the removed secrets of each node that still has any.
  public static func find(on nodes: [FleetNode], snapshot: FleetSnapshot, store: SecretFolder) -> [Name:
    RemovedSecrets]
  {
    nodes.reduce(into: [:]) { found, node in
      guard let answer = snapshot[node.name], !node.identityFindings(for: answer).hasErrors else { return }
      let removed = RemovedSecrets(on: node, answer: answer, store: store)
      if !removed.isEmpty { found[node.name] = removed }
    }
  }
}
