internal import BundleReading
internal import Bundles
internal import Digests
internal import Encodings
internal import InstallerCalls

/// Puts a release beside the active one: whole and on the disk before anything points at it.
struct Staging {
  /// Where its files come from.
  enum Source {
    case bundle(OpenBundle)
    /// A release that is there, by its name: the same files, with other secrets.
    case installed(String)
  }

  let tree: NodeTree
  let source: Source
  let release: InstalledRelease
  /// Secrets that come with it: their bytes' places, by path.
  let secrets: [StagedSecret]
  /// Writing system accounts, where the release brings any.
  let makeAccounts: ([String]) throws(Refusal) -> Void
  let confinement: Confinement

  /// A secret's bytes, and how they are kept.
  final class StagedSecret {
    let secret: BundleManifest.Secret
    let bytes: [UInt8]

    init(secret: BundleManifest.Secret, bytes: [UInt8]) { (self.secret, self.bytes) = (secret, bytes) }
  }

  private var id: String { release.id }
  private var releaseStage: String { Places.release(id) + ".stage" }
  private var setStage: String { Places.set(id) + ".stage" }

  /// Writes and names both halves, syncs and reads back; what stood under these names before is gone first.
  func run() throws(Refusal) {
    try asRefusal { () throws(NodeFailure) in
      for leftover in [releaseStage, setStage, Places.release(id), Places.set(id)] {
        try tree.removeTree(leftover)
      }
    }
    try write()
    try asRefusal { () throws(NodeFailure) in
      // Nothing is there: `run` has removed it, and the lock keeps others away.
      try tree.rename(releaseStage, to: Places.release(id))
      try tree.rename(setStage, to: Places.set(id))
      // One sync for all, names included: some hundred times as fast as one for each file.
      try tree.syncAll(Places.releases)
      if try tree.status(Places.sets)?.device != tree.status(Places.releases)?.device {
        try tree.syncAll(Places.sets)
      }
    }
    if case .bundle(let bundle) = source { try readBack(bundle) }
    try confinement.admitReleases()
  }

  /// Whether a file names accounts that are to be made (sysusers.d(5)).
  static func makesAccounts(_ file: BundleManifest.File) -> Bool {
    file.path.hasPrefix("etc/sysusers.d/") || file.path.hasPrefix("usr/lib/sysusers.d/")
  }

  /// A file of the release, and where it is staged.
  private struct Staged {
    var file: BundleManifest.File
    var path: String
    /// It needs no account that the release may have to make first.
    var isRoots: Bool { file.owner == "root" || Staging.makesAccounts(file) }
  }

  /// Accounts are made last, and only what belongs to them comes after: they stay if the file system refuses the rest.
  private func write() throws(Refusal) {
    var files: [Staged] = []
    var units: [String] = []
    for file in release.manifest.files {
      let isUnit = file.path.hasPrefix(Places.units)
      let unit = String(file.path.dropFirst(isUnit ? Places.units.utf8.count : 0))
      if isUnit { units.append(unit) }
      files.append(
        Staged(file: file, path: isUnit ? "\(setStage)/units/\(unit)" : "\(releaseStage)/files/\(file.path)"))
    }
    let others = release.manifest.files.map { $0.path }.filter { !$0.hasPrefix(Places.units) }
    try makeFolders(
      releaseStage, "files", others + secrets.map { $0.secret.path } + release.additions.keys.sorted())
    try makeFolders(setStage, "units", units)
    try describe()
    let root = Accounts(passwd: [], group: [])
    try write(files.filter { $0.isRoots }, secrets.filter { $0.secret.owner == "root" }, root)
    try makeAccounts(files.filter { Self.makesAccounts($0.file) }.map { $0.path })
    try write(
      files.filter { !$0.isRoots }, secrets.filter { $0.secret.owner != "root" }, try Self.accounts(tree))
  }

  private func write(_ files: [Staged], _ secrets: [StagedSecret], _ accounts: Accounts) throws(Refusal) {
    let walk = FolderWalk(tree)
    for staged in files { try write(staged.file, to: staged.path, accounts, walk) }
    for staged in secrets {
      let owner = try Self.owner(staged.secret.owner, accounts, staged.secret.path)
      let path = releaseStage + "/files/" + staged.secret.path
      try asRefusal { () throws(NodeFailure) in
        try tree.create(path, mode: UInt32(staged.secret.mode), owner: owner, isDurable: false) {
          file throws(NodeFailure) in try tree.write(staged.bytes, to: file, path)
        }
      }
    }
  }

  /// What the set says of the release.
  private func describe() throws(Refusal) {
    let lines = { (texts: [String]) in texts.flatMap { text -> [UInt8] in Array(text.utf8) + [10] } }
    var texts: [(String, [UInt8])] = [("secrets", lines(release.secrets.sorted()))]
    switch source {
    case .bundle(let bundle):
      texts += [("manifest.json", bundle.manifestBytes), ("manifest.sig", bundle.signatureBytes)]
    case .installed(let other):
      for name in ["manifest.json", "manifest.sig"] {
        let path = Places.set(other) + "/" + name
        let bytes = try asRefusal { () throws(NodeFailure) in
          try tree.read(path, limit: BundleFormat.manifestLimit)
        }
        guard let bytes else { throw Refusal(rule: .edit, "missing from the release", subject: "/" + path) }
        texts.append((name, bytes))
      }
    }
    if !release.waived.isEmpty { texts.append(("waived", lines(release.waived.sorted()))) }
    if !release.wants.isEmpty {
      texts.append(("wants", lines(release.wants.map { "\($0.key) \($0.value)" }.sorted())))
    }
    if !release.earlier.isEmpty { texts.append(("earlier", lines(release.earlier))) }
    var files: [(String, [UInt8])] = texts.map { (setStage + "/" + $0.0, $0.1) }
    var rows: [String] = []
    for path in release.additions.keys.sorted() {
      let bytes: [UInt8] = release.additions[path] ?? []
      files.append((releaseStage + "/files/" + path, bytes))
      rows.append(path + " " + String(decoding: Base64.standard(bytes), as: UTF8.self))
    }
    if !rows.isEmpty { files.append((setStage + "/additions", lines(rows))) }
    try asRefusal { () throws(NodeFailure) in
      for (path, bytes) in files {
        try tree.create(path, mode: 0o644, isDurable: false) { file throws(NodeFailure) in
          try tree.write(bytes, to: file, path)
        }
      }
      try tree.makeLink("/" + Places.release(id) + "/files", at: setStage + "/files")
    }
  }

  private func makeFolders(_ stage: String, _ top: String, _ paths: [String]) throws(Refusal) {
    var folders = Set<String>()
    for path in paths { folders.formUnion(Places.parents(path)) }
    try asRefusal { () throws(NodeFailure) in
      try tree.makeFolder(stage, mode: 0o755)
      try tree.makeFolder(stage + "/" + top, mode: 0o755)
      for folder in folders.sorted() { try tree.makeFolder(stage + "/" + top + "/" + folder, mode: 0o755) }
    }
  }

  private func write(
    _ file: BundleManifest.File, to path: String, _ accounts: Accounts, _ walk: FolderWalk
  ) throws(Refusal) {
    let owner = try Self.owner(file.owner, accounts, file.path)
    if case .installed(let other) = source, tree.linkFile(Places.stored(file.path, in: other), at: path) {
      return
    }
    var problem: Refusal?
    do throws(NodeFailure) {
      try walk.inFolder(of: path) { tree, name throws(NodeFailure) in
        try tree.create(name, mode: UInt32(file.mode), owner: owner, isDurable: false) {
          descriptor throws(NodeFailure) in
          do throws(Refusal) {
            try copy(file) { piece throws(Refusal) in
              try asRefusal { () throws(NodeFailure) in try tree.write(piece, to: descriptor, name) }
            }
          } catch {
            problem = error
            throw NodeFailure("write", path, .io)
          }
        }
      }
    } catch {
      throw problem ?? error.refusal
    }
  }

  /// Gives a file's content to `body`, piece by piece. One that is on the disk already is held against its digest on the way.
  private func copy(
    _ file: BundleManifest.File, _ body: ([UInt8]) throws(Refusal) -> Void
  ) throws(Refusal) {
    switch source {
    case .bundle(let bundle): try bundle.copy(file, body)
    case .installed(let other):
      let path = Places.stored(file.path, in: other)
      var hash = SHA256()
      var problem: Refusal?
      try asRefusal { () throws(NodeFailure) in
        try tree.withFile(path) { descriptor throws(NodeFailure) in
          var buffer = Self.buffer()
          var offset = 0
          while problem == nil {
            let count = try tree.fill(&buffer, from: descriptor, at: offset, path)
            if count == 0 { break }
            let piece = Array(buffer.prefix(count))
            hash.update(piece)
            offset += count
            do throws(Refusal) { try body(piece) } catch { problem = error }
          }
        }
      }
      if let problem { throw problem }
      guard hash.finish() == file.digest else {
        throw Refusal(rule: .edit, "content differs from the signed release", subject: "/" + path)
      }
    }
  }

  /// Reads everything again, past the kernel's memory where that can be: what the disk gives is what was signed
  /// (decision record 0013). Nothing leads to it before, so that writing need not reckon digests as well.
  private func readBack(_ bundle: OpenBundle) throws(Refusal) {
    let files = release.manifest.files
    let (own, rest) = (files[..<(files.count / 2)], files[(files.count / 2)...])
    // Half of it by another processor.
    let helper = tree.calls.fork {
      do throws(Refusal) {
        try readBack(rest, bundle)
        return true
      } catch {
        return false
      }
    }
    do throws(Refusal) {
      try readBack(own, bundle)
    } catch {
      if helper > 0 { _ = tree.calls.join(helper) }
      throw error
    }
    // What it found is found again here, where it can be said.
    if helper < 0 || !tree.calls.join(helper) { try readBack(rest, bundle) }
  }

  private func readBack(
    _ files: ArraySlice<BundleManifest.File>, _ bundle: OpenBundle
  ) throws(Refusal) {
    let files = files.map { (file: $0, path: Places.stored($0.path, in: id)) }
    var buffer = Self.buffer()
    let walk = FolderWalk(tree)
    // Open, and on their way from the disk.
    var coming: [Int32] = []
    defer { for file in coming { _ = tree.calls.close(file) } }
    for (index, (file, path)) in files.enumerated() {
      let digest = try asRefusal { () throws(NodeFailure) in
        while coming.count < Self.askedAhead, index + coming.count < files.count {
          let next = files[index + coming.count].path
          let opened = try walk.inFolder(of: next) { folder, name throws(NodeFailure) in
            tree.calls.openFile(folder.root, name)
          }
          // As many as this process may have open: the rest is asked for later.
          if opened == -NodeErrno.tooManyOpen.number, !coming.isEmpty { break }
          guard opened >= 0 else { throw NodeFailure("open", next, NodeErrno(-opened)) }
          coming.append(opened)
          _ = tree.calls.reread(opened)
        }
        return try Self.digest(of: coming[0], tree, path, size: file.size, through: &buffer)
      }
      _ = tree.calls.close(coming.removeFirst())
      guard digest == file.digest else {
        // Which of the two it was: a bundle that somebody changed meanwhile refuses here, as it would have before.
        try bundle.content(of: file) { _ throws(Refusal) in }
        throw Refusal(.io, "the disk returns different data than was written", subject: file.path)
      }
    }
  }

  /// How many files are on their way from the disk at a time.
  private static let askedAhead = 64

  static func accounts(_ tree: NodeTree) throws(Refusal) -> Accounts {
    try asRefusal { () throws(NodeFailure) in try Accounts(tree) }
  }

  private static func owner(
    _ name: String, _ accounts: Accounts, _ path: String
  ) throws(Refusal) -> (user: UInt32, group: UInt32) {
    guard let owner = accounts.owner(name) else {
      throw Refusal(rule: .account, "no user named \(name)", subject: path)
    }
    return owner
  }

  /// The digest of an open file that should have so many bytes, read through a buffer that serves for many: making one
  /// takes longer than hashing most files.
  static func digest(
    of file: Int32, _ tree: NodeTree, _ path: String, size: Int, through buffer: inout [UInt8]
  ) throws(NodeFailure) -> SHA256Digest {
    var hash = SHA256()
    var offset = 0
    while true {
      let count = try tree.fill(&buffer, from: file, at: offset, path)
      unsafe buffer.withUnsafeBytes { unsafe hash.update(UnsafeRawBufferPointer(rebasing: $0[..<count])) }
      offset += count
      // Less than was asked for, and nothing is missing: there is no more.
      if count == 0 || offset >= size && count < buffer.count { return hash.finish() }
    }
  }

  /// What files are read through.
  static func buffer() -> [UInt8] { [UInt8](repeating: 0, count: 1 << 17) }
}

extension NodeFailure {
  /// Which class of failure this is.
  var refusal: Refusal {
    switch reason {
    case .noSpace, .readOnly, .quota: Refusal(.storage, message)
    case .link: Refusal(.hostile, message, help: "replace the link with a directory")
    default: Refusal(.io, message)
    }
  }
}

/// Runs what fails as the file system does, and refuses as the installer does.
func asRefusal<Value>(_ body: () throws(NodeFailure) -> Value) throws(Refusal) -> Value {
  do throws(NodeFailure) {
    return try body()
  } catch {
    throw error.refusal
  }
}
