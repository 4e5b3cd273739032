public import Artifacts
import Bundles
public import FleetModel
import NodeUnits

extension NodeFiles {
  /// What a change of a file in `units/`, `files/`, `extra-files/` or `disk-keys/` means; `nil` for others.
  public static func meaning(of change: FileChange, on node: Node) -> ChangeMeaning? {
    if let unit = change.path(below: "units") {
      if change.kind == .removed, change.former.bytes(of: change.path)?.isEmpty == true {
        return ChangeMeaning(.restart, "no longer masks \(unit)")
      }
      return onlyComments(change) ?? NodeUnits.meaning(ofUnit: unit, change.kind, on: node)
    }
    if let path = change.path(below: "files").flatMap({ TargetPath("/" + $0) }) {
      return (NodeUnits.hasHeader(path, on: node) ? onlyComments(change) : nil)
        ?? SystemFiles(node: node).meaning(of: path.description)
        ?? NodeUnits.meaning(ofFile: path, change.kind, on: node)
    }
    if let path = change.path(below: "extra-files").flatMap({ TargetPath("/" + $0) }) {
      if path == node.access.consolePassword?.path {
        return ChangeMeaning(.content, "changes root's password at the console")
      }
      let reference = node.deliveries.first { $0.path.value == path }?.reference
      return reference == .hostKey || reference == .hostPublicKey
        ? ChangeMeaning(.restart, "ssh clients see another host key once sshd is restarted")
        : NodeUnits.meaning(ofFile: path, change.kind, on: node)
    }
    guard change.path(below: "disk-keys") != nil else { return nil }
    return change.kind == .changed
      ? ChangeMeaning(
        .wipe, "the disk keeps its passphrase until a new installation, which wipes the disk")
      : ChangeMeaning(.content, "only an installation reads the passphrase")
  }

  private static func onlyComments(_ change: FileChange) -> ChangeMeaning? {
    guard change.kind == .changed, let old = change.former.bytes(of: change.path),
      let new = change.next.bytes(of: change.path),
      ReleaseChange.bodyDigest(of: old) == ReleaseChange.bodyDigest(of: new)
    else { return nil }
    return ChangeMeaning.idle("only the comments at its top change")
  }
}
