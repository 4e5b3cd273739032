/// Advice for keys that are written in the wrong part of `disk`.
enum DiskKeyAdvice {
  /// Returns where an unknown key belongs, or `nil` if there is no advice for it in the mapping with this title.
  static func help(forUnknown key: String, in title: String) -> String? {
    if key == DiskoFileKeys.keyFiles.name, title == DiskKeys.schema.title {
      return "use `encryption: {secret: NAME}` in a layout; `key-files` belongs beside `file`"
    }
    guard key == AdditionalDiskKeys.keep.name else { return nil }
    if title == DiskKeys.schema.title {
      return "remove `keep`: the system disk is always formatted; "
        + "put the data on an additional disk in `disks`, and set `keep: true` there"
    }
    if [DiskoFileKeys.schema.title, WipedDiskKeys.schema.title].contains(title) {
      return "remove `keep`, which disko would ignore; to keep a disk, leave it out of disko and of `wipes`"
    }
    let parts = [
      VolumeKeys.schema, PartitionKeys.schema, SubvolumeKeys.schema, LogicalVolumeKeys.schema,
      ArrayKeys.schema, PoolKeys.schema, DatasetKeys.schema,
    ]
    return parts.contains { $0.title == title }
      ? "move `keep` beside the `size` of an additional disk in `disks`: only a whole disk can be kept" : nil
  }
}
