internal import Diagnostics
internal import Host
internal import Profiles

/// Node files that were written together, and can be taken back if the store then refuses their passwords.
struct WrittenNodes {
  private let edited: [(path: String, former: [UInt8], bytes: [UInt8])]
  private let created: [(path: String, bytes: [UInt8])]

  init(_ texts: [NodeText]) throws(CommandFailure) {
    edited = texts.compactMap { text in text.former.map { (text.path, $0, text.bytes) } }
    created = texts.filter { $0.former == nil }.map { ($0.path, $0.bytes) }
    do throws(HostError) {
      if let first = created.first {
        try HostFile.makeDirectories(WorkingFolder.parent(of: first.path), mode: 0o755)
      }
      try HostFile.rewrite(edited, creating: created)
    } catch {
      throw .environment(error)
    }
  }

  func takeBack() throws(CommandFailure) {
    do throws(HostError) {
      for file in created { try HostFile.removeTree(file.path) }
      try HostFile.rewrite(edited.map { ($0.path, $0.bytes, $0.former) })
    } catch {
      throw CommandFailure(
        status: .environment,
        message: "the passwords are not stored, and the node files cannot be reverted: " + error.message,
        help: "run the command again when that is fixed; it adds what is missing")
    }
  }
}
