public import Bundles

/// What a node runs, who can reach it and how it boots. `diff` and `review` compare two of these.
///
/// It has no secret, and no digest of one.
public struct NodeDescription: Equatable, Sendable {
  /// The machine that the node runs on.
  public struct Machine: Equatable, Sendable {
    /// Its MAC addresses, and then the stable paths and serial numbers of its disks. They outlast a rename.
    public var identifiers: [String] = []
    /// The host ID of a NixOS node.
    public var hostID: String?
    /// Whether the node may have a ZFS pool, which belongs to the host ID that created it.
    public var mayUseZFS: Bool = false

    public init() {}
  }

  /// A unit file, and the settings that it depends on.
  public struct Unit: Equatable, Sendable {
    public let name: String
    public let role: BundleManifest.Unit.Role
    /// The instances of a template.
    public var instances: [String] = []
    /// Whether it runs by itself. A scheduled task does not, and so takes a change at its next start.
    public var isEnabled: Bool = true
    /// Whether it belongs to a package or to a NixOS module.
    public var isExisting: Bool = false
    /// The unit files with which systemd restarts it.
    public var requires: [String] = []
    /// The names of the settings and the paths of the secrets that it reads.
    public var reads: [String] = []
    /// Whether it can read files again without a restart.
    public var canReload: Bool = false
    /// The settings for which a reload is enough.
    public var reloads: [String] = []
    /// Where it listens. A daemon cannot bind another port in a reload.
    public var sockets: [String] = []
    /// The tasks that complete a change after a restart, as `SERVICE.TASK`.
    public var followingTasks: [String] = []

    public init(name: String, role: BundleManifest.Unit.Role) {
      self.name = name
      self.role = role
    }

    /// Returns the unit file that a file of the node is, or has a drop-in for. Returns `nil` for any other file.
    public static func name(definedAt path: String) -> String? {
      path.hasPrefix("/") ? ReleaseChange.unitName(definedAt: path.dropFirst()) : nil
    }

    /// The unit as the installer knows it.
    var row: BundleManifest.Unit {
      var row = BundleManifest.Unit(
        name: name, isEnabled: isEnabled, instances: instances, live: nil, ready: nil)
      row.conduct = BundleManifest.Unit.Conduct(role)
      row.conduct?.requires = requires
      return row
    }
  }

  /// The user's own files that a NixOS node imports, by their paths in its directory of the flake.
  public struct UserModules: Equatable, Sendable {
    public var imports: [String] = []
    public var diskoFile: String?

    public init() {}

    public var isEmpty: Bool { imports.isEmpty && diskoFile == nil }
  }

  /// The file's name in a node's directory.
  public static let fileName: String = "description.json"

  /// The version of imagegen that made the description.
  public var toolVersion: String = ""
  public var isNixOS: Bool = false
  public var machine: Machine = Machine()
  public var release: ReleaseDescription = ReleaseDescription()
  public var units: [Unit] = []
  /// The directories in which services keep their data.
  public var dataDirectories: [String] = []
  /// The packages that the installer adds to the host.
  public var packages: [String] = []
  public var userModules: UserModules = UserModules()
  public var settings: [Setting] = []

  /// Creates the description of a node that has nothing.
  public init() {}

  /// The units, for finding those that systemd restarts along with others.
  public var unitTable: UnitTable { UnitTable(units.map(\.row)) }
}
