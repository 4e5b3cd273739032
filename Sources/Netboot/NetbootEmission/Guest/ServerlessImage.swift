public import Archives
public import FleetModel

/// What an installer without a boot server takes from the built-in image, or puts in the place of its members.
extension BuiltInImage {
  /// The programs that compare a machine's disks with the profile, by name. They run on any Linux.
  public static let diskChecks: [(name: String, text: String)] = [
    ("imagegen-disks", Resource.imagegenDisks), ("imagegen-fact", Resource.imagegenFact),
    ("imagegen-fit", Resource.imagegenFit), ("imagegen-is", Resource.imagegenIs),
    ("imagegen-mark", Resource.imagegenMark),
  ]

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
