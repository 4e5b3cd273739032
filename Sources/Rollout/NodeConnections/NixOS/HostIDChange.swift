/// A change of `networking.hostId` on a node that uses ZFS, or that cannot tell whether it does.
public struct HostIDChange: Hashable, Sendable {
  /// The ID under which the node has imported its pools, or `nil` if it cannot be read.
  public let currentID: String?
  /// The ID of the next system, or `nil` if that has none.
  public let nextID: String?
  /// Whether the node is known to use ZFS. Otherwise `zpool` has failed.
  public let isZFSConfirmed: Bool

  /// Reads the output of `preview_identity` in nixos-identity.sh.
  ///
  /// Returns `nil` if the node does not use ZFS, or if the next system has an ID that the node has now or booted with.
  init?(_ answer: AnswerLines) {
    let values = answer.values
    let readID = { (system: String) in values["host-id." + system].flatMap { $0 == "unknown" ? nil : $0 } }
    let knownIDs = ["booted", "current"].compactMap(readID)
    currentID = knownIDs.first
    nextID = readID("next")
    isZFSConfirmed = values["zfs"] == "yes"
    if values["zfs"] == "no" || nextID.map(knownIDs.contains) == true { return nil }
  }
}
