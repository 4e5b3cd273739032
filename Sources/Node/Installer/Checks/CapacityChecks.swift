internal import Bundles
internal import Digests
internal import InstallerCalls

/// Checks the node's free space, disk layout and memory.
final class CapacityChecks: NodeCheck {
  /// The blocks and inodes for a release's manifest, lists and links.
  private static let metadataOverhead: Int = 16

  func run() throws(InstallerError) {
    if inspection.purpose == .installation, !inspection.isStaged {
      let units = manifest.files.filter { $0.path.hasPrefix(NodePaths.unitDirectory) }
      let otherFiles = manifest.files.filter { !$0.path.hasPrefix(NodePaths.unitDirectory) }
      try checkSpace(at: NodePaths.releases, for: otherFiles, describedAs: "the release")
      try checkSpace(at: NodePaths.sets, for: units, describedAs: "units")
    }
    try checkFileSystemSizes()
    guard context.isRunningSystem else { return }
    for mount in manifest.mounts { try checkMount(mount) }
    try checkMemory()
  }

  /// Checks that the file system of a path can store the files, and run those that are programs.
  private func checkSpace(
    at path: String, for files: [BundleManifest.File], describedAs description: String
  ) throws(InstallerError) {
    let space = try tree.measureSpace(at: path)
    if space.isReadOnly {
      addFinding(.mountOptions, "/\(path) is on a file system that is mounted read-only", subject: path)
    }
    if space.isNoExec, files.contains(where: { $0.mode & 0o111 != 0 }) {
      addFinding(.mountOptions, "programs cannot run from /\(path): it is mounted noexec", subject: path)
    }
    let usage = estimateUsage(of: files, blockSize: space.block)
    let bytes = usage.blocks * space.block + BundleFormat.manifestLimit
    if bytes > space.bytes {
      addFinding(
        .bytes,
        "\(description) needs \(Self.mebibytes(roundingUp: UInt64(bytes))) MiB, but only \(space.bytes >> 20) are free in /\(path)",
        subject: path, help: InstallerError.diskFullHelp)
    }
    if usage.inodes > space.inodes {
      addFinding(
        .inodes, "\(description) needs \(usage.inodes) inodes, but only \(space.inodes) are free in /\(path)",
        subject: path, help: InstallerError.diskFullHelp)
    }
  }

  /// Returns the space that files take beyond what they share with the active release.
  private func estimateUsage(of files: [BundleManifest.File], blockSize: Int) -> (blocks: Int, inodes: Int) {
    // Every file takes whole blocks, and every directory takes one.
    let directoryCount = Set(files.flatMap { NodePaths.ancestors(of: $0.path) }).count
    var blocks = directoryCount + Self.metadataOverhead
    var inodes = blocks
    for file in files {
      let canBeShared = file.tree != nil || file.size > ReleaseWriter.hardLinkThreshold
      let previous = canBeShared ? active?.manifest.files.first { $0.path == file.path } : nil
      if let summary = file.tree {
        // Most files of a tree are the active release's. If they are not, staging fails and leaves nothing.
        let addedFiles = max(0, summary.files - (previous?.tree?.files ?? 0))
        let addedBytes = max(0, summary.bytes - (previous?.tree?.bytes ?? 0))
        blocks += summary.folders + addedBytes / blockSize + addedFiles / 2
        inodes += summary.folders + addedFiles
      } else if previous?.digest != file.digest {
        blocks += (file.size + blockSize - 1) / blockSize
        inodes += 1
      }
    }
    return (blocks, inodes)
  }

  /// Checks that each directory for which the manifest states a size is on a large enough file system.
  private func checkFileSystemSizes() throws(InstallerError) {
    for required in manifest.spaces {
      let total = try tree.measureSpace(at: required.path).total
      guard UInt64(total) < required.bytes else { continue }
      addFinding(
        .bytes,
        "/\(required.path) needs \(Self.mebibytes(roundingUp: required.bytes)) MiB, but its file system has only \(total >> 20)",
        subject: required.path, help: "use a larger disk, or lower the size in the service's `state`")
    }
  }

  /// Returns the number of whole mebibytes that hold so many bytes.
  private static func mebibytes(roundingUp bytes: UInt64) -> UInt64 {
    bytes >> 20 + (bytes.isMultiple(of: 1 << 20) ? 0 : 1)
  }

  /// Checks that a file system of the planned type and size is mounted at its path.
  private func checkMount(_ mount: BundleManifest.Mount) throws(InstallerError) {
    guard let format = try tree.findFileSystemType(mountedAt: mount.path), format != "autofs" else {
      return addFinding(.diskLayout, "nothing is mounted at \(mount.path)", subject: mount.path)
    }
    if format != mount.format {
      addFinding(
        .diskLayout, "\(mount.path) is \(format), but the disk layout says \(mount.format)",
        subject: mount.path)
    }
    // A file system keeps some of its partition for itself, but less than a tenth.
    let total = try tree.measureSpace(at: mount.path == "/" ? "." : String(mount.path.dropFirst())).total
    if UInt64(total) < mount.bytes / 10 * 9 {
      addFinding(
        .diskLayout, "\(mount.path) has \(total) bytes, but the disk layout says \(mount.bytes)",
        subject: mount.path)
    }
  }

  /// Checks that the machine has as much memory as the node's profile declares (proc(5), meminfo).
  private func checkMemory() throws(InstallerError) {
    let text = try tree.read("proc/meminfo", limit: 1 << 16) ?? []
    let lines = text.split(separator: ASCII.newline)
    guard let line = lines.first(where: { $0.starts(with: Array("MemTotal:".utf8)) }),
      let kilobytes = Int(String(decoding: line.filter(ASCII.isDigit), as: UTF8.self))
    else { return }
    let total = kilobytes.multipliedReportingOverflow(by: 1024)
    // The kernel keeps some memory for itself before it counts the rest, but less than an eighth.
    guard !total.overflow, total.partialValue < manifest.memory / 8 * 7 else { return }
    addFinding(
      .memory,
      "the plan needs \(manifest.memory) bytes of memory, but this machine has \(total.partialValue)",
      help: "add memory, or change machine.memory in the profile")
  }
}
