internal import Artifacts
internal import BundleEmission
internal import Bundles
internal import Encodings
internal import NodeFiles

extension NodeChanges {
  init(addedNode name: String) {
    self.init(
      node: name, status: .added, change: .added, meaning: ChangeMeaning(.restart, "added to the fleet"))
  }

  /// Describes a node that the profiles no longer have, and the data that its former output shows.
  init(deletedNode name: String, formerFiles files: ComparedFiles) {
    // First-boot steps write only their markers.
    let unitFiles = files.files(in: "units").filter { !BundleManifest.Unit.isStep(named: $0) }
    let ofUnits = unitFiles.flatMap {
      NodeFiles.writtenDirectories(ofUnit: files.bytes(of: "units/" + $0) ?? [])
    }
    let ofBundle = BundleEmission.dataDirectories(in: files) ?? []
    let directories = Set(ofUnits + ofBundle).filter(DataPath.isForData).sorted()
    // The unit of a package has only a drop-in, and its data may be anywhere.
    let packages = unitFiles.filter { $0.hasSuffix(".service.d") }.map {
      ChangeMeaning(.restart, "leaves any data of \($0.dropLast(2)) behind")
    }
    let leftData = ChangeMeaning.all([ChangeMeaning.leaving(directories)].compactMap(\.self) + packages)
    self.init(
      node: name, status: .removed, change: .removed, meaning: leftData ?? .idle("removed from the fleet"))
  }

  private init(node: String, status: Status, change: Entry.Change, meaning: ChangeMeaning) {
    self.init(
      node: node, status: status, entries: [Entry(path: ".", change: change, meaning: meaning)],
      notCompared: [],
      disks: [], units: UnitTable([]))
  }
}
