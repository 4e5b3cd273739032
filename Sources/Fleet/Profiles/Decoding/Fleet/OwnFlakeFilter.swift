internal import Diagnostics
internal import YAMLSources

/// Removes the keys that have no effect in a fleet with `flake`.
enum OwnFlakeFilter {
  /// Returns the tree with only the given keys, and reports each of its other keys.
  @discardableResult
  static func removeKeys(from tree: YAMLNode, except keys: KeySelection, report: inout Report) -> YAMLNode {
    let (kept, removed) = keys.split(tree)
    for key in removed {
      report.add(
        Diagnostic(
          IntentRules.idleKey, "\(key.path) has no effect in a fleet with `flake`", at: key.span,
          help: "remove it: your flake alone says what the nodes run"))
    }
    return kept
  }
}
