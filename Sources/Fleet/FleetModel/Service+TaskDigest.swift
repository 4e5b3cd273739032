public import Digests

extension Service {
  /// Returns a digest of a task's script and of the service's own programs. A migration is due when it changes.
  public func inputDigest(of task: ServiceTask) -> SHA256Digest {
    let programLines = programs.flatMap { program -> [String] in
      ["\(program.path.value) \(program.payload?.digest.value.description ?? "")"]
        + program.companions.map { "\($0.name) \($0.digest)" }
    }
    let directoryLines = directories.map { "\($0.path.value) \($0.content?.digest ?? .zero)" }
    let lines = [task.script] + programLines + directoryLines
    return SHA256.digest(of: Array(lines.joined(separator: "\0").utf8))
  }
}
