internal import Artifacts
internal import Bundles
internal import NodeDescriptions

extension NodeChanges {
  init(addedNode name: String) {
    self.init(
      node: name, status: .added, change: .added, meaning: ChangeMeaning(.restart, "added to the fleet"))
  }

  /// Describes a node that the profiles no longer have.
  init(deletedNode name: String, meaning: ChangeMeaning) {
    self.init(node: name, status: .removed, change: .removed, meaning: meaning)
  }

  /// Describes a node whose former output cannot be compared, because it has no usable description.
  init(undescribedNode name: String, changedFiles: [FileChange], notCompared: [Unknown]) {
    let others = changedFiles.filter { $0.path != NodeDescription.fileName }
    let kind = changedFiles.first { $0.path == NodeDescription.fileName }?.kind ?? .added
    let own = Entry(
      path: NodeDescription.fileName, change: Entry.Change(kind), meaning: Self.missingDescription)
    self.init(
      node: name, status: .kept,
      entries: [own]
        + others.map {
          Entry(path: $0.path, change: Entry.Change($0.kind), meaning: .unclassified("the file"))
        },
      notCompared: notCompared, disks: [], units: UnitTable([]))
  }

  /// Anything may have changed, so this fails every gate.
  static let missingDescription: ChangeMeaning = ChangeMeaning(
    .wipe,
    "the former build has no usable description, so this counts as wipe; build it again from the former profiles"
  )

  private init(node: String, status: Status, change: Entry.Change, meaning: ChangeMeaning) {
    self.init(
      node: node, status: status, entries: [Entry(path: ".", change: change, meaning: meaning)],
      notCompared: [], disks: [], units: UnitTable([]))
  }
}

extension NodeChanges.Entry.Change {
  init(_ kind: FileChange.Kind) {
    switch kind {
    case .added: self = .added
    case .removed: self = .removed
    case .changed, .mode: self = .changed
    }
  }
}
