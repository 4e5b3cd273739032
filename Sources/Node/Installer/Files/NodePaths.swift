internal import Bundles
internal import Digests

/// The paths of the installer's files, relative to the node's root.
///
/// A release has two halves. Its *set* has the manifest and the units, and is on the root file system, because systemd
/// needs units before other file systems are mounted (systemd.unit(5)). All its other files are in /var/lib. A *pointer*
/// is a symbolic link to a set.
enum NodePaths {
  // MARK: On the root file system

  static let stateDirectory: String = "etc/imagegen"
  /// The file that a run locks while it changes the node.
  static let lock: String = "etc/imagegen/lock"
  /// The log of an unfinished transaction.
  static let transactionLog: String = "etc/imagegen/log"
  /// The record of the highest sequence that was ever active.
  static let sequenceFloor: String = "etc/imagegen/floor"
  /// The pointer to the active release.
  static let current: String = "etc/imagegen/current"
  /// The pointer to the release that was active before.
  static let previous: String = "etc/imagegen/previous"
  /// The pointer to a release that was written ahead of its installation.
  static let staged: String = "etc/imagegen/staged"
  /// The record of a `PendingConfirmation`.
  static let unconfirmed: String = "etc/imagegen/unconfirmed"
  /// The directory with the units, manifest and signatures of each release.
  static let sets: String = "etc/imagegen/sets"
  /// The record of `HostUnits`.
  static let hostUnits: String = "etc/imagegen/host-units"
  /// The record of `SetAsideFiles`.
  static let setAside: String = "etc/imagegen/set-aside"
  /// The record of `ReplacedPaths`.
  static let replacedPaths: String = "etc/imagegen/replaced-paths"
  /// The record of `DeclaredDirectories`.
  static let directoryRights: String = "etc/imagegen/directory-rights"
  /// The record of the memberships that `People` has granted.
  static let grantedGroups: String = "etc/imagegen/granted-groups"
  /// The directory of systemd's units, with a trailing slash.
  static let unitDirectory: String = ReleaseChange.unitFolder
  /// The directory for drop-ins that belong to no release and outlast a reboot.
  static let unitControl: String = "etc/systemd/system.control"

  /// The links and files that a transaction replaces by renaming.
  static let pointers: [String] = [current, previous, sequenceFloor, staged, unconfirmed]
  /// The installer's own files, which no bundle may contain.
  static let reservedFiles: [String] = [
    lock, transactionLog, sequenceFloor, current, previous, staged, unconfirmed, hostUnits, setAside,
    replacedPaths, directoryRights, grantedGroups, DeparturePlan.marker,
  ]
  /// The suffix of a file or link that is about to be renamed into place. Recovery relies on it.
  static let temporarySuffix: String = ".new"

  // MARK: In /var/lib

  static let dataDirectory: String = "var/lib/imagegen"
  /// The directory with the files of each release that are not in its set.
  static let releases: String = "var/lib/imagegen/releases"
  /// The record of `CreatedDirectories`.
  static let createdDirectories: String = "var/lib/imagegen/folders"
  /// The record of `DataDirectories`.
  static let dataDirectoryOwners: String = "var/lib/imagegen/directories"
  /// The file of the `RestoreRecord`.
  static let restores: String = "var/lib/imagegen/restores"
  /// The record of `UsedDirectories`.
  static let usedDirectories: String = "var/lib/imagegen/used-directories"
  /// The directories with the secrets that the node has run with, and with those of a failed rollout.
  static let keptSecrets: [String] = ["values", "tried"].map { "var/lib/imagegen/secrets-history/" + $0 }
  /// The directories of the `DiskReserve`. The second exists only if it is on another file system.
  static let reserves: [String] = [dataDirectory + "/reserve", stateDirectory + "/reserve"]

  // MARK: In /run, until the next reboot

  /// The directory of `OverwrittenLines`.
  static let overwrittenLines: String = "run/imagegen/overwritten"
  /// The record of `UnsettledUnits`.
  static let unsettledUnits: String = "run/imagegen/unsettled"
  /// The list of units whose packages apt has removed. They run until the next switch.
  static let removedUnits: String = "run/imagegen/removed-units"
  /// The record of `ReleasesInUse`.
  static let releasesInUse: String = "run/imagegen/in-use"
  /// The record of when the time to confirm a release began, by the monotonic clock.
  static let countdownStart: String = "run/imagegen/unconfirmed-since"
  /// The record of the `Lease`.
  static let lease: String = "run/imagegen/lease"
  /// The record of `LoadedUnits`.
  static let loadedUnits: String = "run/imagegen/loaded"
  /// The record of the `LastRun`.
  static let lastRun: String = "run/imagegen/last-run"
  /// The unit file of the `ReleaseTarget`.
  static let releaseTarget: String = "run/systemd/system/imagegen-release.target"

  // MARK: Within a release

  /// Returns the directory with the manifest and units of a release.
  static func set(_ id: String) -> String { sets + "/" + id }

  /// Returns the directory of a release in /var/lib.
  static func release(_ id: String) -> String { releases + "/" + id }

  /// Returns the temporary directory for a release's manifest and units. It is renamed to `set(id)` when complete.
  static func stagingSet(_ id: String) -> String { set(id) + ".stage" }

  /// Returns the temporary directory for a release's files in /var/lib. It is renamed to `release(id)` when complete.
  static func stagingRelease(_ id: String) -> String { release(id) + ".stage" }

  /// Returns the file that lists the symbolic links into the directories that a release ships whole.
  static func treeLinks(of id: String) -> String { set(id) + "/trees" }

  /// Returns where a release keeps the file lists of the directories that it ships whole.
  static func lists(of id: String) -> String { release(id) + "/lists" }

  /// Returns the path of the file list with this digest, which describes a directory that the release ships whole.
  static func list(_ digest: SHA256Digest, in id: String) -> String {
    lists(of: id) + "/" + digest.description
  }

  /// Returns where a release stores the file that it installs at a path.
  static func stored(_ path: String, in id: String) -> String {
    guard path.hasPrefix(unitDirectory) else { return release(id) + "/files/" + path }
    return set(id) + "/units/" + path.dropFirst(unitDirectory.utf8.count)
  }

  /// Returns the target of the link at an installed path. It leads through `current`, so one rename switches all links.
  static func linkTarget(for path: String) -> String {
    guard path.hasPrefix(unitDirectory) else { return "/\(BundleManifest.activeFiles)/" + path }
    return "/\(current)/units/" + path.dropFirst(unitDirectory.utf8.count)
  }

  /// Returns where systemd keeps a directory of /var/lib for a dynamic user, or `nil` for a path outside /var/lib.
  static func privateState(for path: String) -> String? {
    let base = "var/lib/"
    return path.hasPrefix(base) ? base + "private/" + path.dropFirst(base.utf8.count) : nil
  }
}
