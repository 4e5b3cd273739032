internal import FleetModel
internal import YAMLSources

/// Tells which nodes have the same build steps, so that only one of them is resolved to find those.
struct StepTwins {
  /// The first of its kind for each node.
  private(set) var firsts: [Name: Name] = [:]
  private var kinds: [[String?]: Name] = [:]

  mutating func add(_ node: ComposedNode) {
    guard node.overrides.isEmpty else { return }
    let target: [String?] = (node.tree[NodeKeys.target]?.entries ?? []).flatMap {
      [$0.key, $0.value.scalarText]
    }
    let kind: [String?] = target + [nil] + node.services.map { $0.value.description }
    kinds[kind] = kinds[kind] ?? node.name.value
    firsts[node.name.value] = kinds[kind]
  }
}
