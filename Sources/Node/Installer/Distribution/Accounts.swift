internal import Bundles
internal import InstallerCalls

/// The node's users and groups, parsed directly from /etc/passwd and /etc/group.
///
/// In a static program, glibc's getpwnam(3) loads a library for a name that is not in the file, and crashes.
struct Accounts {
  static let fileSizeLimit: Int = 4 << 20

  private var users: [String: (user: UInt32, group: UInt32)] = [:]
  private var homeDirectories: [String: String] = [:]
  /// The users whose entries are as a release writes them for an admin.
  private(set) var adminAccounts: [String] = []
  private var groups: [String: UInt32] = [:]
  /// The comma-separated names of each group's supplementary members.
  private var memberLists: [(group: UInt32, names: String)] = []

  /// Parses the contents of both files. Like glibc, it skips malformed lines and uses the first entry for a name.
  init(passwd: [UInt8], group: [UInt8]) {
    for fields in Self.parseEntries(in: passwd) where fields.count == 7 {
      let name = fields[0]
      guard let userID = UInt32(fields[2]), let groupID = UInt32(fields[3]), users[name] == nil else {
        continue
      }
      users[name] = (userID, groupID)
      homeDirectories[name] = fields[5]
      if fields[4] == name, fields[5] == "/home/" + name, fields[6] == "/bin/bash" {
        adminAccounts.append(name)
      }
    }
    for fields in Self.parseEntries(in: group) where fields.count == 4 {
      let members = fields[3]
      guard let groupID = UInt32(fields[2]) else { continue }
      if groups[fields[0]] == nil { groups[fields[0]] = groupID }
      if !members.isEmpty { memberLists.append((groupID, members)) }
    }
  }

  /// Reads the accounts of a node. A missing file counts as empty.
  init(_ tree: NodeTree) throws(InstallerError) {
    self.init(passwd: try Self.read("etc/passwd", in: tree), group: try Self.read("etc/group", in: tree))
  }

  /// Reads a file through any links, which NixOS has there when its /etc is read-only.
  private static func read(_ path: String, in tree: NodeTree) throws(InstallerError) -> [UInt8] {
    try tree.read(try tree.resolved(path) ?? path, limit: fileSizeLimit) ?? []
  }

  /// Returns the alphabetically first user name that has the given ID.
  func name(ofUser userID: UInt32) -> String? { users.keys.sorted().first { users[$0]?.user == userID } }

  /// Returns the IDs that a user's files get, or `nil` for an unknown user. Root is always known.
  ///
  /// The group is the one with the user's name, or else the user's primary group.
  func owner(named name: String) -> (user: UInt32, group: UInt32)? {
    if name == "root" { return (0, 0) }
    guard let entry = users[name] else { return nil }
    return (entry.user, entry.group)
  }

  /// Returns the ID of a group, or `nil` for an unknown one.
  func groupID(named name: String) -> UInt32? { name == "root" ? 0 : groups[name] }

  /// Returns the IDs for a file with an owner and possibly a group of its own, and throws if either is unknown.
  func requireOwner(
    named name: String, group: String? = nil, of path: String
  ) throws(InstallerError) -> (user: UInt32, group: UInt32) {
    guard let owner = owner(named: name) else {
      throw InstallerError(rule: .account, "no user named \(name)", subject: path)
    }
    guard let group else { return owner }
    guard let groupID = groupID(named: group) else {
      throw InstallerError(rule: .account, "no group named \(group)", subject: path)
    }
    return (owner.user, groupID)
  }

  /// Returns the users that have a group as their primary or a supplementary one.
  func members(ofGroup group: UInt32) -> [String] {
    var members = users.keys.sorted().filter { users[$0]?.group == group }
    for list in memberLists where list.group == group { members += list.names.components(separatedBy: ",") }
    return members
  }

  func homeDirectory(of user: String) -> String? { homeDirectories[user] }

  /// Returns the colon-separated fields of each line that is not a comment.
  private static func parseEntries(in content: [UInt8]) -> [[String]] {
    content.split(separator: ASCII.newline).filter { $0.first != UInt8(ascii: "#") }.map { line in
      line.split(separator: ASCII.colon, omittingEmptySubsequences: false)
        .map { String(decoding: $0, as: UTF8.self) }
    }
  }
}
