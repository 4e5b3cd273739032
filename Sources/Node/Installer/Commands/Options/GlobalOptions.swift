internal import Bundles

/// The options that apply to every command. Option groups are classes, because copying them would enlarge the program.
final class GlobalOptions {
  /// The node's root directory (`--root`).
  var root: String = "/"
  /// The directory of trusted keys, if it is not the node's own (`--keys`).
  var keysDirectory: String?
  /// Whether results are printed as JSON (`--json`).
  var isJSON: Bool = false
  /// Whether units are started, stopped and reloaded. `--no-start` turns that off.
  var managesUnits: Bool = true
  /// The rules whose findings do not stop the command (`--skip`).
  var skippedRules: [NodeRule] = []
  /// The rollout that this run belongs to (`--run`).
  var rolloutID: String?

  /// Returns whether the operator has skipped a rule. A finding without a rule cannot be skipped.
  func skips(_ rule: NodeRule?) -> Bool {
    guard let rule else { return false }
    return skippedRules.contains(rule)
  }
}
