internal import BootImages
internal import NetbootEmission

/// The revocation records of a shim and a GRUB that are served together.
struct LoaderPair {
  let shim: SBATRecords
  let grub: SBATRecords

  /// - Parameter files: The programs, by their names in the TFTP directory.
  init(_ files: [String: [UInt8]]) {
    shim = SBATRecords(of: files[GRUBTree.shim] ?? [])
    grub = SBATRecords(of: files[GRUBTree.program] ?? [])
  }

  /// Returns the names of the programs that a machine refuses once it has started these shims.
  func programs(revokedBy shims: [SBATRecords]) -> [String] {
    [(GRUBTree.shim, shim), (GRUBTree.program, grub)]
      .filter { _, program in shims.contains { $0.revokes(program) } }.map(\.0)
  }

  /// Returns whether this shim may refuse the loaders on a disk that has booted through the former pair.
  ///
  /// A disk can be older than the former GRUB, so any stricter limit counts.
  func mayRevoke(_ former: LoaderPair) -> Bool {
    [former.shim, former.grub].contains { shim.revokes($0) || shim.isStricter(than: former.shim, about: $0) }
  }
}
