internal import Digests
internal import InstallerCalls

/// Reads what was staged again, past the kernel's memory where that can be: what the disk gives is what was signed
/// (decision record 0013). Nothing leads to it before, so that writing need not reckon digests as well.
struct StagedFileVerifier {
  struct File {
    /// On the node.
    let path: String
    let size: Int
    let digest: SHA256Digest
  }

  let tree: NodeTree
  /// The release's name.
  let id: String

  /// How many files are on their way from the disk at a time.
  private static let askedAhead: Int = 64

  /// The path of the first file that has another content.
  func findDamagedFile(among files: [File]) throws(InstallerError) -> String? {
    let (own, rest): (ArraySlice<File>, ArraySlice<File>) = (
      files[..<(files.count / 2)], files[(files.count / 2)...]
    )
    // Half of it by another processor.
    let helper: Int32 = tree.calls.fork {
      do throws(InstallerError) { return try read(rest) == nil } catch { return false }
    }
    let damaged: String?
    do throws(InstallerError) { damaged = try read(own) } catch {
      if helper > 0 { _ = tree.calls.join(helper) }
      throw error
    }
    let isRestWhole: Bool = helper >= 0 && tree.calls.join(helper)
    // What it found is found again here, where it can be said.
    return damaged != nil || isRestWhole ? damaged : try read(rest)
  }

  private func read(_ files: ArraySlice<File>) throws(InstallerError) -> String? {
    let (digests, walk): (FileDigestCache, FolderWalk) = (FileDigestCache(), FolderWalk(tree))
    // Open, and on their way from the disk.
    var coming: [Int32] = []
    defer { for file in coming { _ = tree.calls.close(file) } }
    for index in files.indices {
      while coming.count < Self.askedAhead, index + coming.count < files.endIndex {
        let next: String = NodePaths.stored(files[index + coming.count].path, in: id)
        let opened: Int32 = try walk.inFolder(of: next) { folder, name throws(InstallerError) in
          tree.calls.openFile(folder.root, name)
        }
        // As many as this process may have open: the rest is asked for later.
        if opened == -NodeErrno.tooManyOpen.number, !coming.isEmpty { break }
        guard opened >= 0 else {
          throw InstallerError(failedTo: "open", path: next, errno: NodeErrno(-opened))
        }
        coming.append(opened)
        _ = tree.calls.reread(opened)
      }
      let file: File = files[index]
      let digest: SHA256Digest = try digests.hashFile(
        coming[0], path: NodePaths.stored(file.path, in: id), expectedSize: file.size, in: tree)
      _ = tree.calls.close(coming.removeFirst())
      if digest != file.digest { return file.path }
    }
    return nil
  }
}
