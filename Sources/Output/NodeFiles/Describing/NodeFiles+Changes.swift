public import Artifacts
internal import BundleEmission
internal import Bundles
internal import Diagnostics
public import FleetModel
public import NodeDescriptions
internal import NodeUnits

extension NodeFiles {
  /// Returns what a changed file means where the descriptions cannot say, or `nil` for any other change.
  ///
  /// A description knows neither the content of a secret nor the comments at the top of a file.
  public static func meaning(of change: FileChange, on node: Node, beside described: DescriptionChange)
    -> ChangeMeaning?
  {
    if let path = change.path(below: "extra-files") {
      return meaning(ofSecretAt: "/" + path, change.kind, on: node, beside: described)
    }
    if change.path(below: "disk-keys") != nil {
      return change.kind == .changed
        ? ChangeMeaning(.wipe, "the disk keeps its passphrase until a new installation, which wipes the disk")
        : ChangeMeaning(.content, "only an installation reads the passphrase")
    }
    guard let path = BundleContents.path(onNodeOf: change.path), FileHeaders(of: node).hasHeader(at: path),
      let old = change.former.bytes(of: change.path), let new = change.next.bytes(of: change.path),
      ReleaseChange.bodyDigest(of: old) == ReleaseChange.bodyDigest(of: new)
    else { return nil }
    return .idle("only the comments at its top change")
  }

  private static func meaning(
    ofSecretAt path: String, _ kind: FileChange.Kind, on node: Node, beside described: DescriptionChange
  ) -> ChangeMeaning? {
    let reference = node.deliveries.first { $0.path.value.description == path }?.reference
    if reference == .hostKey || reference == .hostPublicKey {
      return kind == .added
        ? ChangeMeaning(.restart, "sshd reads its host key from here; a running node keeps its key")
        : ChangeMeaning(.restart, "ssh clients see another host key once sshd is restarted")
    }
    let isPassword = path == node.access.consolePassword?.path.description
    let meanings = [
      isPassword
        ? ChangeMeaning(.port, "changes root's password at the console")
        : SystemFileMeaning.meaning(of: path),
      described.meaning(ofSecretAt: path),
    ]
    if let meaning = ChangeMeaning.all(meanings.compactMap(\.self)) { return meaning }
    if path == node.clusterConfig?.path.value.description { return FileSettings.firstBootMeaning }
    return ChangeMeaning(
      .content, kind == .removed ? "the node no longer has \(path)" : "no running service reads \(path)")
  }
}
