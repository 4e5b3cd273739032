internal import Bundles
internal import Digests
internal import InstallerCalls

/// Where the installer keeps what on a node; all relative to its root.
///
/// Units and the pointer to the active release are on the root file system, for systemd needs them before others are
/// mounted (systemd.unit(5)); what a release brings otherwise is in /var/lib.
enum Places {
  /// Everything on the root file system.
  static let state = "etc/imagegen"
  /// Held by whoever changes something.
  static let lock = "etc/imagegen/lock"
  /// Of a transaction that is not finished.
  static let log = "etc/imagegen/log"
  /// The highest sequence that was ever active.
  static let floor = "etc/imagegen/floor"
  /// The one pointer: which set is active.
  static let current = "etc/imagegen/current"
  /// The set before.
  static let previous = "etc/imagegen/previous"
  /// A set that was written ahead of its installation.
  static let staged = "etc/imagegen/staged"
  /// Which release goes again unless somebody confirms it; see `Confirmation`.
  static let unconfirmed = "etc/imagegen/unconfirmed"
  /// What is replaced by renaming.
  static let pointers = [current, previous, floor, staged, unconfirmed]
  /// Files of the installer's own, of which no bundle may bring any.
  static let own = [
    lock, log, floor, current, previous, staged, unconfirmed, hostUnits, setAside, DeparturePlan.marker,
  ]
  /// Units, manifest and signatures of each release.
  static let sets = "etc/imagegen/sets"
  /// Units that ran before a release took them over or masked them, a line each. They run again when it goes.
  static let hostUnits = "etc/imagegen/host-units"
  /// See `SetAsideFiles`.
  static let setAside = "etc/imagegen/set-aside"
  /// What need not be on the root file system.
  static let data = "var/lib/imagegen"
  /// See `MadeFolders` and `DataDirectories`.
  static let folders = "var/lib/imagegen/folders"
  static let directories = "var/lib/imagegen/directories"
  /// See `RestoreRecord`.
  static let restores: String = "var/lib/imagegen/restores"
  /// See `UsedDirectories`.
  static let usedDirectories: String = "var/lib/imagegen/used-directories"
  /// Values that the node has run, and those of a rollout that has not succeeded.
  static let keptSecrets: [String] = ["values", "tried"].map { "var/lib/imagegen/secrets-history/" + $0 }
  /// See `Reserve`. The second exists only if it is on another file system.
  static let reserves: [String] = [data + "/reserve", state + "/reserve"]
  /// See `OverwrittenLines`.
  static let overwritten = "run/imagegen/overwritten"
  /// Everything else of each release.
  static let releases = "var/lib/imagegen/releases"
  /// Names of units that a run was about to stop and start, a line each, until it has. Gone after a reboot, which starts
  /// what the active release has.
  static let unsettled = "run/imagegen/unsettled"
  /// Units of the packages that apt has removed, a line each. They run until the next switch.
  static let removedUnits = "run/imagegen/removed-units"
  /// See `ReleasesInUse`.
  static let inUse = "run/imagegen/in-use"
  /// When the time to confirm a release began, by the clock of this boot.
  static let counting = "run/imagegen/unconfirmed-since"
  /// Who holds the node; see `Lease`.
  static let lease = "run/imagegen/lease"
  /// See `LoadedUnits`.
  static let loaded: String = "run/imagegen/loaded"
  /// What the last run did.
  static let lastRun = "run/imagegen/last-run"
  /// A target that wants the units which start together; see `Activation`.
  static let anchor = "run/systemd/system/imagegen-release.target"
  /// Where units are.
  static let units = ReleaseChange.unitFolder
  /// Has the drop-ins that belong to no release, and outlast a reboot.
  static let unitControl: String = "etc/systemd/system.control"

  static func set(_ id: String) -> String { sets + "/" + id }
  static func release(_ id: String) -> String { releases + "/" + id }

  /// Where a set records its `TreeLinks`.
  static func treeLinks(of id: String) -> String { set(id) + "/trees" }

  /// Where a release holds the lists of its trees.
  static func lists(of id: String) -> String { release(id) + "/lists" }
  static func list(_ digest: SHA256Digest, in id: String) -> String {
    lists(of: id) + "/" + digest.description
  }

  /// Where a release holds the file of a path, whether it is a unit and so in the set or not.
  static func stored(_ path: String, in id: String) -> String {
    path.hasPrefix(units)
      ? set(id) + "/units/" + path.dropFirst(units.utf8.count) : release(id) + "/files/" + path
  }

  /// What the link at a path says: through `current`, so that one rename switches them all.
  static func target(of path: String) -> String {
    path.hasPrefix(units)
      ? "/\(current)/units/" + path.dropFirst(units.utf8.count) : "/\(BundleManifest.activeFiles)/" + path
  }

  /// Where systemd has a directory of /var/lib if its user is a dynamic one; `nil` for other paths.
  static func privateState(_ path: String) -> String? {
    let base: String = "var/lib/"
    return path.hasPrefix(base) ? base + "private/" + path.dropFirst(base.utf8.count) : nil
  }

  /// The folder that a path lies in.
  static func parent(_ path: String) -> String {
    guard let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) else { return "." }
    return String(path[..<slash])
  }

  /// All folders above a path, the outermost first.
  static func parents(_ path: String) -> [String] {
    path.utf8.indices.filter { path.utf8[$0] == UInt8(ascii: "/") }.map { String(path[..<$0]) }
  }

  /// A name beside a path that no `conf.d` includes: daemons skip names with a dot in front or a tilde at the end.
  static func hidden(_ path: String, _ kind: String) -> String {
    let short: String = String(decoding: Array(name(path).utf8.prefix(240)), as: UTF8.self)
    return NodeTree.path(of: ".\(short).\(kind)~", in: parent(path))
  }

  /// The last part of a path.
  static func name(_ path: String) -> String {
    guard let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) else { return path }
    return String(path[path.utf8.index(after: slash)...])
  }
}

extension NodeTree {
  /// Makes a directory and those above it where they are missing; says which, the outermost first.
  @discardableResult
  func makeFolders(_ path: String) throws(NodeFailure) -> [String] {
    var made: [String] = []
    for folder in Places.parents(path) + [path] where try makeMissingFolder(folder, mode: 0o755) {
      made.append(folder)
    }
    return made
  }

  /// The words of each line of one of the installer's records; none if it cannot be read. Where that would stop a
  /// service, `guardUnitRecords` has refused before.
  func words(in path: String) -> [[String]] {
    let text: [String]? = lenient { () throws(NodeFailure) in try lines(in: path) } ?? nil
    return (text ?? []).map {
      Array($0.utf8).split(separator: 32).map { String(decoding: $0, as: UTF8.self) }
    }
  }

  /// The lines of one of the installer's records; `nil` if there is none.
  func lines(in path: String) throws(NodeFailure) -> [String]? {
    try read(path, limit: 64 << 20)?.split(separator: 10).map {
      String(decoding: $0, as: UTF8.self)
    }
  }

  /// The same for lines of a word and a path, which may have spaces. Of several for one path, the last counts.
  func wordsByPath(in path: String) throws(NodeFailure) -> [String: String]? {
    guard let lines = try lines(in: path) else { return nil }
    var found: [String: String] = [:]
    for line in lines {
      guard let space = line.utf8.firstIndex(of: 32) else { continue }
      found[String(line[line.utf8.index(after: space)...])] = String(line[..<space])
    }
    return found
  }

  func record(_ lines: [String], in path: String) throws(NodeFailure) {
    try replace(path, with: Array(lines.map { $0 + "\n" }.joined().utf8), mode: 0o644, owner: (0, 0))
  }

  func record(_ words: [String: String], in path: String) throws(NodeFailure) {
    try record(words.keys.sorted().map { "\(words[$0] ?? "") \($0)" }, in: path)
  }

  /// Whether there is a directory at each step to a path.
  func hasFolders(above path: String) throws(NodeFailure) -> Bool {
    for folder in Places.parents(path) where try status(folder)?.kind != .directory { return false }
    return true
  }

  /// What is at a path whose directory may be missing.
  func find(_ path: String) throws(NodeFailure) -> NodeStatus? {
    try hasFolders(above: path) ? try status(path) : nil
  }

  /// Gives a file another content by a rename, and follows no link: its directory may be another user's.
  func replace(_ path: String, with bytes: [UInt8], mode: UInt32, owner: (user: UInt32, group: UInt32))
    throws(NodeFailure)
  {
    let fresh: String = Places.hidden(path, "new")
    try remove(fresh)
    try create(fresh, mode: mode, owner: owner, isDurable: true) { file throws(NodeFailure) in
      try write(bytes, to: file, fresh)
    }
    try rename(fresh, to: path)
    try sync(Places.parent(path))
  }

  /// Replaces a file below /run. A root without /run is not running: it gets none, and the result is false.
  @discardableResult
  func writeVolatile(_ text: String, to path: String) throws(NodeFailure) -> Bool {
    guard try status("run")?.kind == .directory else { return false }
    try makeFolders(Places.parent(path))
    try remove(path)
    try create(path, mode: 0o644, isDurable: false) { file throws(NodeFailure) in
      try write(Array(text.utf8), to: file, path)
    }
    return true
  }
}

/// What a question gives that may fail without consequence.
func lenient<Value>(_ body: () throws(NodeFailure) -> Value) -> Value? {
  do throws(NodeFailure) {
    return try body()
  } catch {
    return nil
  }
}
