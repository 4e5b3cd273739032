import Encodings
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
      let meaning: ChangeMeaning =
        onlyComments(change) ?? NodeUnits.meaning(ofUnit: unit, change.kind, on: node)
      return .all([meaning, leftData(of: change, on: node)].compactMap(\.self))
    }
    if let path = change.path(below: "files").flatMap({ TargetPath("/" + $0) }) {
      let meaning =
        (NodeUnits.hasHeader(path, on: node) ? onlyComments(change) : nil)
        ?? SystemFiles(node: node).meaning(of: path.description)
        ?? NodeUnits.meaning(ofFile: path, change.kind, on: node)
      guard path.description == NodeFirewall.path, let formerRules = change.former.bytes(of: change.path),
        let widening = NodeFirewall(node)?.widening(since: formerRules)
      else { return meaning }
      return .all([meaning, widening])
    }
    if let path = change.path(below: "extra-files").flatMap({ TargetPath("/" + $0) }) {
      if path == node.access.consolePassword?.path {
        return ChangeMeaning(.port, "changes root's password at the console")
      }
      let reference = node.deliveries.first { $0.path.value == path }?.reference
      guard reference == .hostKey || reference == .hostPublicKey else {
        return NodeUnits.meaning(ofFile: path, change.kind, on: node)
      }
      return change.kind == .added
        ? ChangeMeaning(.restart, "sshd reads its host key from here; a running node keeps its key")
        : ChangeMeaning(.restart, "ssh clients see another host key once sshd is restarted")
    }
    guard change.path(below: "disk-keys") != nil else { return nil }
    return change.kind == .changed
      ? ChangeMeaning(
        .wipe, "the disk keeps its passphrase until a new installation, which wipes the disk")
      : ChangeMeaning(.content, "only an installation reads the passphrase")
  }

  /// Returns the directories that a unit file lets its service write to.
  public static func writtenDirectories(ofUnit text: [UInt8]) -> [String] {
    UnitText.values(of: "StateDirectory", in: text).map { "/var/lib/" + $0.replacing("/%i", with: "") }
      + UnitText.writablePaths(in: text)
  }

  /// For a node whose bundle does not say that.
  private static func leftData(of change: FileChange, on node: Node) -> ChangeMeaning? {
    guard node.target.isNixOS || !node.outputs.contains(.bundle) else { return nil }
    let directories = { (files: ComparedFiles) in
      Set(writtenDirectories(ofUnit: files.bytes(of: change.path) ?? []))
    }
    let left: Set<String> = directories(change.former).subtracting(directories(change.next))
      .subtracting(node.services.flatMap(\.dataPaths).map(\.value))
    return .leaving(left.filter { DataPath.isForData($0) && !node.writes(around: $0) }.sorted())
  }

  private static func onlyComments(_ change: FileChange) -> ChangeMeaning? {
    guard change.kind == .changed, let old = change.former.bytes(of: change.path),
      let new = change.next.bytes(of: change.path),
      ReleaseChange.bodyDigest(of: old) == ReleaseChange.bodyDigest(of: new)
    else { return nil }
    return ChangeMeaning.idle("only the comments at its top change")
  }
}
