internal import Digests
internal import Encodings

extension BundleManifest {
  /// The people, paths and closed ports that a release sets up on its host.
  public struct HostBaseline: Sendable {
    /// The files that name the time zone. A release takes them over without asking, because they hold only that name.
    public static let timeZoneLink: String = "etc/localtime"
    public static let timeZoneFile: String = "etc/timezone"

    /// The people who log in without sudo, in order of name.
    public var people: [Person] = []
    /// The groups that files and directories need, and that the release does not create.
    public var requiredGroups: [String] = []
    /// The target of each symbolic link, by its path.
    public var links: [String: String] = [:]
    /// The paths at which nothing may be.
    public var absentPaths: [String] = []
    /// The directories, in order of path.
    public var directories: [DeclaredDirectory] = []
    /// The command that runs after a file has changed, by the file's path.
    public var fileCommands: [String: [String]] = [:]
    /// The TCP ports that stay open for ssh, if the firewall closes the ports that no service declares.
    public var sshPorts: [Int] = []

    public init() {}

    /// Whether the firewall closes the ports that no service declares.
    public var closesOtherPorts: Bool { !sshPorts.isEmpty }

    /// The paths at which the release replaces what the host has with a link or with nothing, in order.
    public var replacedPaths: [String] { (Array(links.keys) + absentPaths).sorted() }

    /// The paths of its links, absent files and directories.
    public var paths: [String] { replacedPaths + directories.map { $0.path } }

    /// The value is `nil` if the baseline is empty, so that such a manifest keeps its earlier format.
    var json: JSONValue? {
      let list = { (rows: [JSONValue]) -> JSONValue? in rows.isEmpty ? nil : .array(rows) }
      let value = JSONValue.object([
        "people": list(people.map { $0.json }), "groups": .strings(ifAny: requiredGroups.sorted()),
        "links": list(links.keys.sorted().map { .strings([$0, links[$0] ?? ""]) }),
        "absent": .strings(ifAny: absentPaths.sorted()), "directories": list(directories.map { $0.json }),
        "commands": list(fileCommands.keys.sorted().map { .strings([$0] + (fileCommands[$0] ?? [])) }),
        "ssh_ports": list(sshPorts.map { .integer($0) }),
      ])
      return value.members?.isEmpty == true ? nil : value
    }

    init(_ value: JSONValue) throws(BundleError) {
      for row in value["people"]?.elements ?? [] {
        people.append(Person(name: row.text("name"), userID: row["uid"]?.number, groups: row.texts("groups")))
      }
      for row in value["links"]?.elements ?? [] {
        let parts = (row.elements ?? []).compactMap { $0.text }
        guard parts.count == 2, !parts[1].isEmpty else { throw .field("links") }
        links[parts[0]] = parts[1]
      }
      for row in value["commands"]?.elements ?? [] {
        let parts = (row.elements ?? []).compactMap { $0.text }
        guard parts.count > 1 else { throw .field("commands") }
        fileCommands[parts[0]] = Array(parts.dropFirst())
      }
      for row in value["directories"]?.elements ?? [] {
        directories.append(
          DeclaredDirectory(
            path: row.text("path"), owner: row["user"]?.text, group: row["group"]?.text,
            mode: row["mode"]?.number))
      }
      requiredGroups = value.texts("groups")
      absentPaths = value.texts("absent")
      sshPorts = (value["ssh_ports"]?.elements ?? []).compactMap { $0.number }
      if let path = paths.first(where: { !BundleManifest.isPath($0) }) { throw .path(path) }
      guard directories.allSatisfy({ (0...0o3777).contains($0.mode ?? 0) }) else {
        throw .field("directories")
      }
    }
  }

  /// Returns the commands of the files that are new or differ from those of another release, in the order of their paths.
  ///
  /// - Parameter hasNewSecrets: Whether the files that the node renders may differ although their recipes do not.
  public func dueFileCommands(after old: BundleManifest?, hasNewSecrets: Bool) -> [[String]] {
    baseline.fileCommands.keys.sorted().compactMap { path in
      let command = baseline.fileCommands[path]
      let isRendered = host.madeFiles.contains(path)
      let storedPath = isRendered ? FileRecipe.path(of: path) : path
      let digest = { (manifest: BundleManifest?) in manifest?.files.first { $0.path == storedPath }?.digest }
      let isDue =
        old?.baseline.fileCommands[path] != command || digest(old) != digest(self)
        || isRendered && hasNewSecrets
      return isDue ? command : nil
    }
  }

  /// Someone who logs in with keys, and has no sudo.
  public struct Person: Sendable {
    /// The groups whose members can become root.
    static let rootGroups: [String] = [
      "admin", "disk", "docker", "incus-admin", "kmem", "libvirt", "libvirtd", "lxd", "podman", "root",
      "shadow",
      "sudo", "wheel",
    ]

    public let name: String
    /// The user ID, or `nil` if the node chooses it.
    public let userID: Int?
    public let groups: [String]

    public init(name: String, userID: Int?, groups: [String]) {
      self.name = name
      self.userID = userID
      self.groups = groups
    }

    /// Whether one of the person's groups amounts to root.
    public var isAdmin: Bool { groups.contains(where: Self.rootGroups.contains) }

    /// Returns what a person with these groups may do, such as `no sudo; groups www-data`.
    public static func rights(ofMemberOf groups: [String]) -> String {
      let rootGroup = groups.first(where: rootGroups.contains)
      let power = rootGroup.map { "an admin through the group " + $0 } ?? "no sudo"
      let others = groups.filter { $0 != rootGroup }
      return others.isEmpty ? power : power + "; groups " + others.joined(separator: ", ")
    }

    var json: JSONValue {
      .object(["name": .string(name), "uid": userID.map { .integer($0) }, "groups": .strings(groups)])
    }
  }

  /// A directory whose content belongs to the node. One that exists keeps each property that is `nil`.
  public struct DeclaredDirectory: Sendable {
    public let path: String
    public let owner: String?
    public let group: String?
    public let mode: Int?

    public init(path: String, owner: String?, group: String?, mode: Int?) {
      self.path = path
      self.owner = owner
      self.group = group
      self.mode = mode
    }

    var json: JSONValue {
      .object([
        "path": .string(path), "user": owner.map { .string($0) }, "group": group.map { .string($0) },
        "mode": mode.map { .integer($0) },
      ])
    }
  }
}
