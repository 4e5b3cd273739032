public import Diagnostics
public import Digests
public import FleetModel
public import ProgramSources
internal import YAMLSources

/// The files of a fleet, read and held against the schema. Nodes are only listed: each is read when
/// it is needed, so that ten thousand of them need no more memory than three.
public struct ProfileSet: Sendable {
  /// A node's file.
  public struct NodeFile: Sendable {
    /// The node, which is the file's name.
    public let name: Name
    /// The folder of profiles it is in.
    let folder: ProfileFolder
    /// Its place in the registry.
    public let source: SourceID
    var reading: ProfileReading = .strict
    /// A text that takes the place of the file.
    var unsaved: [UInt8]?

    /// As it is opened.
    var path: String { "\(folder.path)/\(DocumentKind.node.folder ?? "")/\(name).yaml" }
  }

  /// A service's tree and the folder its payloads are relative to.
  struct ServiceDocument: Sendable {
    /// `nil` when the file cannot be read.
    let tree: YAMLNode?
    let folder: ProfileFolder
    let isWhole: Bool
    var damage: [Damage] = []
  }

  /// A role's tree.
  struct RoleDocument: Sendable {
    /// `nil` when the file cannot be read.
    let tree: YAMLNode?
    let isWhole: Bool
    var damage: [Damage] = []
  }

  /// The fleet's own folder, then the one it uses.
  let folders: [ProfileFolder]
  /// The fleet's folder as the user gave it: `profiles/plasmacloud`.
  public var folder: String { folders[0].path }
  /// The directory in which the fleets are that can use this one.
  public var parentFolder: String { folders[0].neighbour("..").path }
  /// Whether the fleet that it uses is a base: it has no nodes, so no command works on it.
  var usesBase: Bool = false
  /// In order of name.
  public internal(set) var nodes: [NodeFile]
  /// `fleet.yaml`, put over the one it uses, without `defaults`.
  var fleet: YAMLNode
  /// Settings of every node: those of the fleet that is used, then the fleet's own.
  let defaults: [YAMLNode]
  var services: [Name: ServiceDocument]
  var roles: [Name: RoleDocument]
  var lock: LockFile?
  public internal(set) var reading: ProfileReading = .strict
  /// What was left out of `fleet.yaml`.
  var damage: [Damage] = []
  /// What sources leave out.
  public var places: ProjectPlaces?
  /// Whether `fleet.yaml` is what it should be.
  let isWhole: Bool
  /// What was read but for nodes, in order.
  public let digests: [InputDigest]

  /// A file that every node depends on.
  public struct InputDigest: Sendable {
    /// Path relative to the fleet's folder.
    public let path: String
    /// The digest of its bytes.
    public let digest: SHA256Digest
    /// Its place in the registry.
    public let source: SourceID
  }

  init(
    folders: [ProfileFolder], nodes: [NodeFile], fleet: YAMLNode, defaults: [YAMLNode], isWhole: Bool,
    services: [Name: ServiceDocument],
    roles: [Name: RoleDocument], digests: [InputDigest]
  ) {
    self.folders = folders
    self.isWhole = isWhole
    self.defaults = defaults
    self.nodes = nodes
    self.fleet = fleet
    self.services = services
    self.roles = roles
    self.digests = digests
  }

  /// The fleet's name as `fleet.yaml` gives it.
  public var name: String? { fleet[FleetKeys.fleet]?[written: FleetIdentityKeys.name]?.scalarText }

  /// The files and directories that services name as payloads, as they are opened. They need not exist.
  public var payloads: [String] {
    services.values.flatMap { service in
      (service.tree?.namedEntries(in: ServiceKeys.program) ?? []).compactMap { $0.node[ProgramKeys.payload] }
        .map {
          service.folder.path + "/" + $0.value
        }
    }.sorted()
  }

  /// Where a file is that findings show by that name: relative to the fleet's folder, and as it is opened.
  /// `nil` for files of neither folder.
  public func place(ofFileShownAs shown: String) -> (relative: String, path: String)? {
    // Of two folders that lie in each other the inner one has the file.
    for folder in folders.sorted(by: { $0.shown.utf8.count > $1.shown.utf8.count }) {
      let start = folder.shown.isEmpty ? "" : folder.shown + "/"
      guard shown.hasPrefix(start) else { continue }
      let file = shown.dropFirst(start.count)
      return (folder.prefix + file, folder.path + "/" + file)
    }
    return nil
  }

  /// The fleet with these of its nodes and the voters of its groups, as though there were no others: all that the nodes
  /// themselves are follows from that, and it takes no longer in a fleet of thousands.
  public func narrowed(to names: Set<Name>) -> ProfileSet {
    let groups = fleet.namedEntries(in: FleetKeys.groups)
    let voters = groups.flatMap { $0.node[QuorumGroupKeys.voters] }.map(\.value)
    let kept = names.union(voters)
    var narrow = self
    narrow.nodes = nodes.filter { kept.contains($0.name) }
    return narrow
  }

  /// The directory of a fleet file, service or role, to which paths in it are relative; `nil` for a node's file.
  func folder(of source: SourceID) -> ProfileFolder? {
    guard folders.count > 1 else { return folders[0] }
    return digests.first { $0.source == source }.map { digest in
      folders.dropFirst().first { digest.path.hasPrefix($0.prefix) } ?? folders[0]
    }
  }

  /// The directory of the fleet.yaml that has set a value: this fleet's, or that of one that it uses.
  public func directory(of value: Sourced<String>) -> String {
    (value.span.flatMap { folder(of: $0.source) } ?? folders[0]).path
  }

  /// Whether there is a file for a node.
  public func has(_ node: Name) -> Bool { file(of: node) != nil }

  /// A node's file; the list is in order of name.
  func file(of name: Name) -> NodeFile? {
    var range = nodes.indices
    while !range.isEmpty {
      let middle = range.lowerBound + range.count / 2
      if nodes[middle].name == name { return nodes[middle] }
      range = nodes[middle].name < name ? (middle + 1)..<range.upperBound : range.lowerBound..<middle
    }
    return nil
  }
}

/// How much the tool takes.
enum ProfileLimits {
  static let fileBytes = 1 << 20
  static let filesInFolder = 50_000
}
