internal import Bundles
internal import InstallerCalls

/// Goes from one release to another, or to none, and finishes or undoes what was cut off.
///
/// What is visible are links that lead through `current`. New ones are made first and dangle; the rename of `current`
/// switches all at once; old ones are removed at the end. So there is no moment at which two releases mix. Whatever
/// takes room on the disk is made before the switch: behind it, and on the way back, names only change and go.
struct ReleaseTransaction {
  let tree: NodeTree
  let log: TransactionLog
  /// Links that are not there yet, folders that these need, and foreign files that are in their way.
  private var added: [(path: String, target: String)] = []
  private var made: [String] = []
  private var kept: [(path: String, name: String)] = []

  init(_ tree: NodeTree) {
    self.tree = tree
    log = TransactionLog(tree)
  }

  /// Whether it changes more than the pointer among the units of the node.
  var changesUnitLinks: Bool {
    (added.map { $0.path } + kept.map { $0.path }).contains { $0.hasPrefix(NodePaths.unitDirectory) }
  }

  /// Starts a transaction: finds what is to be done to the node's tree, and has it in the log, at once and on the
  /// disk. `adopt`: foreign files that may be moved away. `hidden`: files that get these names. `leaves`: what `previous` names in the end.
  mutating func begin(
    from old: InstalledRelease?, to new: InstalledRelease, stagesRelease stages: Bool,
    settingAside adopt: Set<String>,
    hiding hidden: [String: String] = [:],
    previousID leaves: String?
  ) throws(InstallerError) {
    // What stands here is of no transaction: each ends without any.
    for pointer in NodePaths.pointers { try tree.remove(pointer + NodePaths.temporarySuffix) }
    for path in adopt.union(hidden.keys).sorted() {
      if let name = hidden[path] {
        kept.append((path, name))
      } else {
        kept.append((path, try Self.findSetAsidePath(for: path, in: tree)))
      }
    }
    var setAside = try SetAsideFiles(tree)
    try setAside.recordRenames(kept, from: old, to: new)
    let old: String? = old?.id
    let walk = FolderWalk(tree)
    var isThere: [String: Bool] = [:]
    for (path, target) in new.links.sorted(by: { $0.key < $1.key }) {
      // The links of the old release stay what they are, unless somebody took one away.
      let parent = NodePaths.parent(of: path)
      if isThere[parent] == nil { isThere[parent] = try tree.hasDirectories(above: path) }
      if isThere[parent] == true {
        let link = try walk.inFolder(of: path) { tree, name throws(InstallerError) in try tree.link(name) }
        if link == target, !adopt.contains(path) { continue }
      }
      added.append((path, target))
    }
    let folders = Set(added.flatMap { NodePaths.ancestors(of: $0.path) })
    for folder in folders.sorted() where try hidden[folder] != nil ? true : tree.find(folder) == nil {
      made.append(folder)
    }
    let begin = TransactionLog.Record.begin(oldID: old ?? "-", newID: new.id, stagesRelease: stages)
    let left = leaves == old ? [] : [TransactionLog.Record.previousRelease(leaves ?? "-")]
    try log.begin(
      [begin] + left + made.map { .createDirectory($0) } + kept.map { .rename($0.path, to: $0.name) })
    try removeStagedPointer()
    try tree.makeLink("sets/" + new.id, at: NodePaths.current + NodePaths.temporarySuffix)
    if let old { try tree.makeLink("sets/" + old, at: NodePaths.previous + NodePaths.temporarySuffix) }
    // A disk that is full after the switch has no room for this link. Nothing is staged now, so that name is free.
    if let leaves, leaves != old {
      try tree.makeLink("sets/" + leaves, at: NodePaths.staged + NodePaths.temporarySuffix)
    }
    // The sync of what is staged has it on the disk as well.
    if try Self.readSequenceFloor(in: tree) < new.manifest.sequence {
      try write(floor: new.manifest.sequence, isDurable: !stages)
    }
  }

  /// Makes what the new release shows, then switches. The release must be on the disk by now: whoever finds these
  /// links after a crash learns from it which they are. Returns why a written file has not followed.
  func commit(from old: InstalledRelease?, to new: InstalledRelease) throws(InstallerError) -> InstallerError?
  {
    let move: WrittenFileMove = WrittenFileMove(in: tree, to: new)
    // These links only bridge a moment, and are not worth the last room.
    if let old, !old.treeLinks.isEmpty, try !DiskReserve(tree: tree).lacksSpace(toCopy: new) {
      try move.linkFiles(of: old)
    }
    var touched = Set<String>()
    for (path, name) in kept { try tree.rename(path, to: name) }
    // Before anything takes their names.
    for folder in Set(kept.map { NodePaths.parent(of: $0.path) }).sorted() { try tree.sync(folder) }
    for folder in made where try tree.makeMissingFolder(folder, mode: 0o755) {
      touched.insert(NodePaths.parent(of: folder))
    }
    let walk = FolderWalk(tree)
    for (path, target) in added {
      try walk.inFolder(of: path) { tree, name throws(InstallerError) in try tree.makeLink(target, at: name) }
      touched.insert(NodePaths.parent(of: path))
    }
    for folder in touched.sorted() { try tree.sync(folder) }
    try point(NodePaths.current, to: new.id, by: NodePaths.current)
    try tree.sync(NodePaths.stateDirectory)
    try ObsoleteFiles(tree, of: old, replacedBy: new).park()
    try HostsFile(tree: tree).update(for: new)
    try move.moveFiles()
    return move.firstError
  }

  /// Has the release from before active again, or none: the next recovery undoes the rest. The link that was to become
  /// `previous` names it already.
  func rollBack(to old: String?) throws(InstallerError) {
    let active = try InstalledRelease.readID(at: NodePaths.current, in: tree)
    guard active != old else { return }
    DiskReserve(tree: tree).enable()
    if let active, let new = try InstalledRelease.loadIfSupported(id: active, in: tree) {
      let former = try old.flatMap { id throws(InstallerError) in
        try InstalledRelease.loadIfSupported(id: id, in: tree)
      }
      try ObsoleteFiles(tree, of: former, replacedBy: new).restore()
    }
    try point(NodePaths.current, to: old, by: NodePaths.previous)
    try tree.sync(NodePaths.stateDirectory)
  }

  /// Has /etc/hosts follow the active release where a transaction ends. That takes room, and a full disk must not keep it from
  /// ending: `attest` then reports the file.
  func updateHostsFileIfPossible(for release: InstalledRelease?) {
    _ = ignoringIOErrors { () throws(InstallerError) in try HostsFile(tree: tree).update(for: release) }
  }

  /// Keeps a release that was written ahead, and ends the transaction that wrote it.
  func finishStaging(releaseID id: String) throws(InstallerError) {
    try point(NodePaths.staged, to: id, by: NodePaths.staged)
    try tree.sync(NodePaths.stateDirectory)
    try removeUnusedReleases()
    try log.remove()
  }

  /// Only the next switch may use what was staged: its files may be written anew under the same name.
  func removeStagedPointer() throws(InstallerError) {
    guard try tree.status(NodePaths.staged) != nil else { return }
    try tree.remove(NodePaths.staged)
    try tree.sync(NodePaths.stateDirectory)
  }

  /// Points a name at a set: the commit point, where the name is `current`. `next`: the pointer whose next link says the
  /// same; it is made where it is not there. Whoever calls syncs the folder.
  private func point(_ pointer: String, to id: String?, by next: String) throws(InstallerError) {
    guard let id else { return try tree.remove(pointer) }
    let (target, fresh) = ("sets/" + id, next + NodePaths.temporarySuffix)
    if try tree.link(pointer) == target { return }
    if try tree.link(fresh) != target {
      try tree.remove(fresh)
      try tree.makeLink(target, at: fresh)
    }
    try tree.rename(fresh, to: pointer)
  }

  /// What a foreign file is called that had to make room, with a number after it if that name is taken.
  static let setAsideSuffix = ".before-imagegen"

  /// A name for a foreign file that nothing has: what was set aside before stays.
  static func findSetAsidePath(for path: String, in tree: NodeTree) throws(InstallerError) -> String {
    var name = path + Self.setAsideSuffix
    var number = 2
    while try tree.status(name) != nil {
      name = "\(path)\(Self.setAsideSuffix).\(number)"
      number += 1
    }
    return name
  }

  /// After the switch: what only the old release showed goes, `previous` names what is to stay beside the new one, the
  /// transaction ends.
  func finish(from old: InstalledRelease?, to new: InstalledRelease, previousID leaves: String?)
    throws(InstallerError)
  {
    try ObsoleteFiles(tree, of: old, replacedBy: new).discard()
    // The former processes have ended only now.
    if let old { try WrittenFileMove(in: tree, to: new).moveFiles(fromReleases: [old.id]) }
    if old != nil { try CreatedDirectories(tree: tree).removeEmptyDirectories(notNeededBy: new) }
    updateHostsFileIfPossible(for: new)
    if let old {
      try point(NodePaths.previous, to: leaves, by: leaves == old.id ? NodePaths.previous : NodePaths.staged)
      if leaves != old.id {
        for pointer in [NodePaths.previous, NodePaths.staged] {
          try tree.remove(pointer + NodePaths.temporarySuffix)
        }
      }
    }
    try raise(floor: new.manifest.sequence)
    try tree.sync(NodePaths.stateDirectory)
    // Before the log goes: what it does not speak of any more must be gone.
    try removeUnusedReleases()
    try log.remove()
  }

  /// Removes links of one release that the other does not have; a file in a link's place is somebody else's by now.
  func removeLinks(of release: InstalledRelease?, missingFrom other: InstalledRelease?) throws(InstallerError)
  {
    guard let release else { return }
    let staying = other?.links ?? [:]
    var touched = Set<String>()
    for (path, target) in release.links.sorted(by: { $0.key < $1.key }) where staying[path] == nil {
      guard try tree.hasDirectories(above: path), try tree.link(path) == target else { continue }
      try tree.remove(path)
      touched.insert(NodePaths.parent(of: path))
    }
    for folder in touched.sorted() { try tree.sync(folder) }
  }

  /// The highest sequence that was ever active: never lowered, never torn.
  private func raise(floor: Int) throws(InstallerError) {
    guard try Self.readSequenceFloor(in: tree) < floor else { return }
    let fresh = NodePaths.sequenceFloor + NodePaths.temporarySuffix
    if try tree.status(fresh) == nil { try write(floor: floor, isDurable: true) }
    try tree.rename(fresh, to: NodePaths.sequenceFloor)
  }

  private func write(floor: Int, isDurable: Bool) throws(InstallerError) {
    let fresh = NodePaths.sequenceFloor + NodePaths.temporarySuffix
    try tree.createFile(fresh, with: Array("\(floor)\n".utf8), isDurable: isDurable)
  }

  /// The lowest sequence that may be installed.
  static func readSequenceFloor(in tree: NodeTree) throws(InstallerError) -> Int {
    let bytes = try tree.read(NodePaths.sequenceFloor, limit: 64) ?? []
    return Int(String(decoding: bytes.filter { $0 != 10 }, as: UTF8.self)) ?? 0
  }

  /// Whether the installer gives a release, or the stage of one, such a name: a digest, a number if there are several.
  static func isReleaseDirectoryName(_ name: String) -> Bool {
    let parts = name.utf8.split(separator: 46, omittingEmptySubsequences: false)
    let isDigest =
      parts[0].count == 64 && parts[0].allSatisfy { (48...57).contains($0) || (97...102).contains($0) }
    return isDigest
      && parts.dropFirst().allSatisfy { part in
        part.elementsEqual("stage".utf8) || !part.isEmpty && part.allSatisfy { (48...57).contains($0) }
      }
  }

  /// Those that a pointer or the active release names.
  func readReferencedReleaseIDs(includingEarlier keepsEarlier: Bool = true) throws(InstallerError) -> Set<
    String
  > {
    var keep = Set<String>()
    for pointer in [NodePaths.current, NodePaths.previous, NodePaths.staged] {
      if let id = try InstalledRelease.readID(at: pointer, in: tree) { keep.insert(id) }
    }
    if keepsEarlier, let active = try InstalledRelease.readID(at: NodePaths.current, in: tree) {
      keep.formUnion(try InstalledRelease.readEarlierIDs(of: active, in: tree))
    }
    return keep
  }

  /// Removes releases that neither a pointer nor the active release names and that no service uses, and nothing else.
  @discardableResult
  func removeUnusedReleases(keepingEarlier keepsEarlier: Bool = true) throws(InstallerError) -> [String] {
    var keep: Set<String> = try readReferencedReleaseIDs(includingEarlier: keepsEarlier)
    keep.formUnion(try holdersOfWrittenFiles(besides: keep))
    var gone: [String] = []
    for folder in [NodePaths.sets, NodePaths.releases] {
      guard try tree.status(folder) != nil else { continue }
      var isChanged = false
      if folder == NodePaths.releases { keep.formUnion(ReleasesInUse(tree: tree).releaseIDs) }
      for name in try tree.list(folder) where !keep.contains(name) && Self.isReleaseDirectoryName(name) {
        try tree.removeTree(folder + "/" + name)
        gone.append(folder + "/" + name)
        isChanged = true
      }
      if isChanged { try tree.sync(folder) }
    }
    return gone
  }

  /// Empties the other releases of written files. Returns those that still have some, or may get more from a running service.
  private func holdersOfWrittenFiles(besides kept: Set<String>) throws(InstallerError) -> [String] {
    let others: [String] = try WrittenFiles.findReleasesWithTrees(in: tree).filter { !kept.contains($0) }
    guard !others.isEmpty else { return [] }
    let move: WrittenFileMove = WrittenFileMove(
      in: tree, to: try InstalledRelease.load(at: NodePaths.current, in: tree))
    try move.moveFiles(fromReleases: others)
    return move.failedReleaseIDs + ReleasesInUse(tree: tree).releaseIDs.filter(others.contains)
  }
}
