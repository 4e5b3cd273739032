internal import Bundles
internal import Encodings
public import FleetModel

extension Service {
  /// A script for root that notes a good run of a scheduled task. systemd forgets that at the next run or boot, and the journal
  /// when it is rotated.
  ///
  /// - Parameter hasFailed: Notes the failure of a manual run instead, which systemd never sees.
  public func stampingScript(of task: ServiceTask, on node: Node, hasFailed: Bool = false) -> String {
    let programs: String = node.target.isNixOS ? "/run/current-system/sw/bin:/usr/bin" : "/usr/bin:/bin"
    let directory: String = "/" + BundleManifest.HostChanges.goodRuns
    return
      "PATH=\(programs); mkdir -p \(directory) && touch \(directory)/\(shellWord(unitName(of: task) + (hasFailed ? ".failed" : "")))"
  }
}
