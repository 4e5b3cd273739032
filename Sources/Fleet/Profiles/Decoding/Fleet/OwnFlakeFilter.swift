internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Removes the keys that have no effect in a fleet with `flake`.
enum OwnFlakeFilter {
  private static let removalHelp: String = "remove it: your flake alone says what the nodes run"
  private static let diskHelp: String = """
    your flake has the layout, so list only the disks that it may wipe: \
    `disk: {wipes: {main: {device: /dev/disk/by-id/…, size: 240GB}}}`; leave a disk to keep out of both
    """

  /// Returns the tree with only the given keys, and reports each of its other keys.
  @discardableResult
  static func removeKeys(from tree: YAMLNode, except keys: KeySelection, report: inout Report) -> YAMLNode {
    let (kept, removed) = keys.split(tree)
    for key in removed { report.add(finding(about: key, help: removalHelp)) }
    return kept
  }

  /// Returns a node's merged settings without the keys that have no effect, and reports those.
  ///
  /// Beside `wipes`, another key of `disk` is an error, because the installation would not do what it says.
  static func removeNodeKeys(from tree: YAMLNode, report: inout Report) -> YAMLNode {
    let hasWipes = tree[NodeKeys.disk]?.section(DiskoFileKeys.wipes).entries.isEmpty == false
    let keys = hasWipes ? OwnFlakeKeys.bootingNode.addingDisks() : OwnFlakeKeys.bootingNode
    let (kept, removed) = keys.split(tree)
    for key in removed {
      let isOfDisk = key.path.split(separator: ".").first == NodeKeys.disk.name[...]
      report.add(
        finding(
          about: key, help: isOfDisk ? diskHelp : removalHelp, severity: isOfDisk && hasWipes ? .error : nil))
    }
    return kept
  }

  /// Returns the warnings about the keys for boot images, in a fleet in which no node has a `mac`.
  static func reportBootKeys(in profiles: ProfileSet, nodeSettings: [YAMLNode]) -> Report {
    let keys =
      OwnFlakeKeys.fleet.split(profiles.fleet).others
      + nodeSettings.flatMap { OwnFlakeKeys.node.addingDisks().split($0).others }
    return keys.reduce(into: Report()) { report, key in
      report.add(
        Diagnostic(
          IntentRules.idleKey, "\(key.path) has no effect: in a fleet with `flake`, only boot images use it",
          at: key.span, help: "remove it, or give a node its `mac` to boot it from the network"))
    }
  }

  private static func finding(about key: KeySelection.Other, help: String, severity: Severity? = nil)
    -> Diagnostic
  {
    Diagnostic(
      IntentRules.idleKey, "\(key.path) has no effect in a fleet with `flake`", at: key.span, help: help,
      severity: severity)
  }
}
