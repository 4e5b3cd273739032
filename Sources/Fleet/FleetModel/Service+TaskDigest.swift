public import Digests

extension Service {
  /// A digest of the programs and directories that it ships, or `nil` if all its code comes from elsewhere.
  public var programDigest: SHA256Digest? {
    let shipsCode = !directories.isEmpty || programs.contains { $0.payload != nil }
    return shipsCode ? Self.digest(ofLines: programLines) : nil
  }

  private var programLines: [String] {
    programs.flatMap { program -> [String] in
      ["\(program.path.value) \(program.payload?.digest.value.description ?? "")"]
        + program.companions.map { "\($0.name) \($0.digest)" }
    } + directories.map { "\($0.path.value) \($0.content?.digest ?? .zero)" }
  }

  /// Returns a digest of a task's script and of the service's own programs. A migration is due when it changes.
  public func inputDigest(of task: ServiceTask) -> SHA256Digest {
    Self.digest(ofLines: [task.script] + programLines)
  }

  private static func digest(ofLines lines: [String]) -> SHA256Digest {
    SHA256.digest(of: Array(lines.joined(separator: "\0").utf8))
  }
}
