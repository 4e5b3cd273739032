internal import Diagnostics
internal import Host
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// The names that tie a directory of units to others, or keep it apart from them.
struct ProjectDirectory {
  /// Only units of the same manager meet.
  enum Manager: CaseIterable {
    case system, user
    /// Its units are linted as the system's, but they or the directory's name speak of a user.
    case likelyUser
  }

  let manager: Manager
  /// Its absolute path.
  let path: String
  /// Its units and drop-ins. A host has one file of each name.
  let files: Set<String>
  /// Its units and their aliases.
  private(set) var provided: Set<String> = []
  /// The other units that it depends on, starts, enables or has drop-ins for, and their templates.
  private(set) var named: Set<String> = []
  /// Whether one of its units starts before a unit that systemd ships.
  private(set) var delaysSystemUnits: Bool = false

  init(_ host: HostUnits, workingDirectory: WorkingFolder) {
    path = host.absoluteDirectory(from: workingDirectory)
    let set: UnitSet = host.set
    let isLikelyUser: Bool = host.directory?.split(separator: "/").last == "user" || set.seemsOfUsers
    manager = host.stock.manager == .user ? .user : isLikelyUser ? .likelyUser : .system
    let paths: [String] = host.files.entries.filter { $0.layer < UnitReader.linkedLayer }.map(\.path)
    files = Set(paths.filter { UnitName($0) != nil || MountTable(rawValue: $0) != nil })
      .union(set.dropInFolders.flatMap(\.fragments).filter { !Self.isRenamed($0, in: host) }.map(\.path))
    for unit in set.units {
      if files.contains(unit.name.description) { provided.insert(unit.name.description) }
      provided.formUnion(unit.aliases.map(\.description))
      name(unit.name.description)
      if [.timer, .socket, .path].contains(unit.name.type) { name(unit.name.withoutType + ".service") }
      for (index, setting) in unit.settings.enumerated() {
        for word in setting.kind == .unit ? [setting.value] : unit.names(at: index) { name(word) }
      }
      let delayed = unit.indices(of: .before).flatMap { unit.names(at: $0) }.filter {
        $0 != "shutdown.target"
      }
      if delayed.compactMap({ UnitName($0) }).contains(where: host.stock.has) { delaysSystemUnits = true }
    }
    for link in set.links {
      name(link.dependent.description)
      name(link.dependency.description)
    }
    named.subtract(provided)
  }

  /// The directory that has the Ansible role to which it belongs.
  var rolesDirectory: String? { WorkingFolder.parent(ofLast: ["roles"], in: path) }

  /// Returns whether a drop-in gets its name when it is installed. Roles often choose the same one, `override.conf`, which
  /// does not show that they are for different hosts.
  private static func isRenamed(_ dropIn: UnitFragment, in host: HostUnits) -> Bool {
    guard let path = dropIn.source.flatMap({ host.registry.path(of: $0.source) }) else { return false }
    return path.pieces(at: "/").dropLast().last?.hasSuffix(".d") != true
  }

  /// The instance may be a specifier, with which the word is not a valid name yet.
  private mutating func name(_ word: String) {
    named.insert(word)
    if let at = word.firstIndex(of: "@"), let dot = word[at...].lastIndex(of: ".") {
      named.insert(String(word[...at]) + word[dot...])
    }
  }
}
