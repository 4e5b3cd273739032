internal import Artifacts
internal import BundleEmission
internal import Bundles
internal import Encodings
internal import NodeFiles

extension NodeChanges {
  /// Names the data of a node that the profiles no longer have. Returns `nil` if its former output shows none.
  init?(deletedNode name: String, formerFiles files: ComparedFiles) {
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
    guard let meaning = ChangeMeaning.all([ChangeMeaning.leaving(directories)].compactMap(\.self) + packages)
    else {
      return nil
    }
    self.init(
      node: name, entries: [Entry(path: "units", change: .removed, meaning: meaning)], notCompared: [],
      disks: [],
      units: UnitTable([]))
  }
}
