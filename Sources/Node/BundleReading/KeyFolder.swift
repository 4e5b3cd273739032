internal import Bundles
internal import InstallerCalls

/// A directory of keys, of which only what no other user could have written is read.
struct KeyFolder {
  let tree: NodeTree
  let folder: String
  /// Who may own it and its files besides root.
  let owner: UInt32

  func names() throws(InstallerError) -> [String] {
    do throws(InstallerError) {
      guard let status = try tree.status(folder), status.kind == .directory else {
        throw tree.failure("open", folder, .missing)
      }
      try guardWriters(status, folder)
      return try tree.list(folder)
    } catch {
      throw Self.refusal(
        error,
        help: "create this directory with the fleet's release.pub in it; only root may have write access")
    }
  }

  /// What a file says. `help`: what to do if it says something else.
  func read<Value>(
    _ name: String, limit: Int, help: String, _ meaning: ([UInt8]) throws(KeyFile.Fault) -> Value
  ) throws(InstallerError) -> Value {
    let bytes = try bytes(name, limit: limit)
    do throws(KeyFile.Fault) {
      return try meaning(bytes)
    } catch {
      throw InstallerError(
        .key, "\(place(name))\(error.line.map { ":\($0)" } ?? ""): \(error.message)", help: help)
    }
  }

  /// The absolute path of a file, for messages.
  func place(_ name: String) -> String {
    "/" + tree.fullPath(of: NodeTree.path(of: name, in: folder))
  }

  private func bytes(_ name: String, limit: Int) throws(InstallerError) -> [UInt8] {
    let path = NodeTree.path(of: name, in: folder)
    do throws(InstallerError) {
      if let status = try tree.status(path), status.kind == .file {
        try guardWriters(status, path)
        if let bytes = try tree.read(path, limit: limit) { return bytes }
      }
    } catch {
      throw Self.refusal(error, help: "make it a readable file of at most \(limit) bytes")
    }
    throw InstallerError(
      .key, "\(place(name)) is not a regular file", help: "put the file itself there, not a link")
  }

  private func guardWriters(_ status: NodeStatus, _ path: String) throws(InstallerError) {
    guard status.mode & 0o022 == 0, status.owner == 0 || status.owner == owner else {
      throw tree.failure("trust", path, .notPermitted)
    }
  }

  private static func refusal(_ failure: InstallerError, help: String) -> InstallerError {
    guard failure.errno == .notPermitted, let path = failure.path else {
      return InstallerError(.key, failure.message, help: help)
    }
    return InstallerError(
      .key, "other users can replace /\(path)", help: "run `chown root` and `chmod go-w` on it")
  }
}
