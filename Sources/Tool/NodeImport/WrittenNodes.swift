internal import Diagnostics
internal import Host
internal import Profiles

/// Node files that were written together, and can be taken back if the store then refuses their passwords.
struct WrittenNodes {
  private let undo: HostFile.Undo

  init(_ texts: [NodeText]) throws(CommandFailure) {
    let edited: [HostFile.Change] = texts.compactMap { text in text.former.map { (text.path, $0, text.bytes) }
    }
    let created = texts.filter { $0.former == nil }.map { (path: $0.path, bytes: $0.bytes) }
    do throws(HostError) {
      if let first = created.first {
        try HostFile.makeDirectories(WorkingFolder.parent(of: first.path), mode: 0o755)
      }
      undo = try HostFile.rewriteReversibly(edited, creating: created)
    } catch {
      throw .environment(error)
    }
  }

  /// Keeps the files as they are now.
  func keep() { undo.discard() }

  func takeBack() throws(CommandFailure) {
    do throws(HostError) {
      try undo.perform()
    } catch {
      throw CommandFailure(
        status: .environment,
        message: "the passwords are not stored, and the node files cannot be reverted: " + error.message,
        help: "run the command again when that is fixed; it adds what is missing")
    }
  }
}
