internal import Digests
internal import InstallerCalls

/// Reads the files of a new release back, to verify that the disk holds what was signed (decision record 0013).
///
/// It bypasses the page cache where it can. Nothing points at the release before this check, so the files need not also be
/// hashed while they are written.
struct StagedFileVerifier {
  /// A file that was written, with its expected size and digest.
  struct File {
    /// The path at which the release installs it.
    let path: String
    let size: Int
    let digest: SHA256Digest
  }

  /// The number of files that the kernel is asked to read ahead.
  private static let prefetchLimit: Int = 64

  let tree: NodeTree
  let releaseID: String

  /// Returns the path of the first file that does not match its digest. A child process checks half of the files.
  func findDamagedFile(among files: [File]) throws(InstallerError) -> String? {
    let firstHalf = files[..<(files.count / 2)]
    let secondHalf = files[(files.count / 2)...]
    let child = tree.calls.fork {
      do throws(InstallerError) { return try scanForDamage(in: secondHalf) == nil } catch { return false }
    }
    let damagedPath: String?
    do throws(InstallerError) {
      damagedPath = try scanForDamage(in: firstHalf)
    } catch {
      if child > 0 { _ = tree.calls.join(child) }
      throw error
    }
    let isSecondHalfIntact = child >= 0 && tree.calls.join(child)
    if damagedPath != nil || isSecondHalfIntact { return damagedPath }
    // The child cannot report what it has found, so its half is read again.
    return try scanForDamage(in: secondHalf)
  }

  /// Hashes files in order, and returns the path of the first one that does not match its digest.
  private func scanForDamage(in files: ArraySlice<File>) throws(InstallerError) -> String? {
    let hasher = FileDigestCache()
    let walk = FolderWalk(tree)
    var descriptors: [Int32] = []
    defer { for descriptor in descriptors { _ = tree.calls.close(descriptor) } }
    for index in files.indices {
      try prefetch(files, from: index, into: &descriptors, using: walk)
      let file = files[index]
      let digest = try hasher.hashFile(
        descriptors[0], path: NodePaths.stored(file.path, in: releaseID), expectedSize: file.size, in: tree)
      _ = tree.calls.close(descriptors.removeFirst())
      if digest != file.digest { return file.path }
    }
    return nil
  }

  /// Opens further files, up to the limit, and asks the kernel to start reading them from the disk.
  ///
  /// `descriptors` holds the open files in order, beginning with the one at `index`.
  private func prefetch(
    _ files: ArraySlice<File>, from index: Int, into descriptors: inout [Int32], using walk: FolderWalk
  ) throws(InstallerError) {
    while descriptors.count < Self.prefetchLimit, index + descriptors.count < files.endIndex {
      let path = NodePaths.stored(files[index + descriptors.count].path, in: releaseID)
      let descriptor = try walk.inFolder(of: path) { directory, name throws(InstallerError) in
        tree.calls.openFile(directory.root, name)
      }
      // At the process's limit of open files, the rest has to wait.
      if descriptor == -NodeErrno.tooManyOpen.number, !descriptors.isEmpty { return }
      guard descriptor >= 0 else {
        throw InstallerError(failedTo: "open", path: path, errno: NodeErrno(-descriptor))
      }
      descriptors.append(descriptor)
      _ = tree.calls.reread(descriptor)
    }
  }
}
