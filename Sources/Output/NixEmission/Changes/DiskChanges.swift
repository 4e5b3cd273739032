internal import Artifacts
internal import Encodings

/// What changes of the disk layout mean.
enum DiskChanges {
  private static let wipe = ChangeMeaning(
    .wipe, "the disk layout changes; takes effect only with a new installation, which wipes the disk")
  private static let mount = ChangeMeaning(
    .reboot, "mount options or mount points change; takes effect at the next boot")

  /// An option of disko; whatever is not known to leave the disk as it is changes the layout.
  static func meaning(ofDiskoOption option: NixOutline.Path) -> ChangeMeaning {
    switch option.last {
    case "imageSize": ChangeMeaning(.content, "the virtual machine's disk image changes size")
    case "destroy", "preCreateHook", "preMountHook":
      ChangeMeaning(.content, "changes whether the next installation keeps the disk")
    case "device" where option.dropLast(2).last == "partitions": mount
    case "mountOptions", "allowDiscards", "discardPolicy": mount
    case "priority" where option.dropLast().last == "content":
      ChangeMeaning(.reboot, "swap priority changes; takes effect at the next boot")
    default: wipe
    }
  }

  /// `install.json`: the layout that was made, and the lines of fstab, which are read at every boot.
  static func meaning(ofPlan change: FileChange) -> ChangeMeaning {
    let installation = ChangeMeaning(.content, "changes the next installation")
    guard let former = storage(change.former, change.path), let next = storage(change.next, change.path)
    else {
      return installation
    }
    let parts = ["disks", "arrays", "groups", "pools"]
    let meanings = [
      parts.allSatisfy { layout(former[$0]) == layout(next[$0]) } ? nil : wipe,
      former["mounts"] == next["mounts"] ? nil : mount,
    ]
    return .all(meanings.compactMap { $0 }) ?? installation
  }

  private static func storage(_ files: ComparedFiles, _ path: String) -> JSONValue? {
    files.bytes(of: path).flatMap { try? JSONReader.parse($0) }?["storage"]
  }

  /// Without what a disk is known by: an installation checks it, and it does not change what is on the disk.
  private static func layout(_ part: JSONValue?) -> JSONValue? {
    guard let elements = part?.elements else { return part }
    return .array(
      elements.map { element in
        guard let members = element.members, element["partitions"] != nil else { return element }
        return .object(members.filter { !["bytes", "device", "serial"].contains($0.key) })
      })
  }
}
