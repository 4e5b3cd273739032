public import Archives
public import FleetModel

/// What an installer without a boot server takes from the built-in image, or puts in the place of its members.
extension BuiltInImage {
  /// What `imagegen-fact` reads, with further lines of a key and a value.
  public static func factText(of node: Node, adding lines: [String]) -> String {
    facts(of: node) + lines.map { $0 + "\n" }.joined()
  }

  /// The same as a member.
  public static func facts(of node: Node, adding lines: [String]) -> ArchiveMember {
    ArchiveMember("etc/imagegen/node", mode: 0o644, .file(Array(factText(of: node, adding: lines).utf8)))
  }

  /// `/etc/inittab` with these ports for ssh.
  public static func initTable(listeningOn ports: [Int]) -> ArchiveMember {
    ArchiveMember("etc/inittab", mode: 0o644, .file(Array(initTable(hasShell: true, ports: ports).utf8)))
  }
}
