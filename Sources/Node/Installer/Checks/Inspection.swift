internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

/// Asks whether a node is fit for a bundle, and writes nothing. Every rule is asked, so that one run tells all.
///
/// With another root than `/` nothing is asked of the running system: ports, clock, peers and kernel are its own.
struct Inspection {
  let tree: NodeTree
  let manifest: BundleManifest
  /// Of the manifest's bytes.
  let digest: String
  /// Where its contents are; `nil` where only the manifest is known.
  let bundle: OpenBundle?
  let options: InstallOptions
  let digests: FileDigests
  /// The active release.
  let current: InstalledRelease?
  /// What was brought for the bundle's secrets, by path.
  let brought: [String: [UInt8]]
  /// Whether the release is on the disk already.
  let isStaged: Bool
  /// What refuses, in order of rule.
  var findings: [Refusal] = []
  /// What the operator should know, although it refuses nothing.
  var warnings: [Refusal] = []
  /// This is read when the first program needs it.
  var systemLibraries: SystemLibraries?
  var cachedAccounts: Accounts?
  /// Packages that the node has yet to install.
  private(set) var awaited: [String] = []
  /// Texts of units and environment files, by path.
  var texts: [String: [UInt8]] = [:]

  /// See `TreeLinks`; none where only the manifest is known.
  private(set) var treeLinks: [String] = []

  var isLive: Bool { options.root == "/" }

  init(
    _ session: Session, _ bundle: OpenBundle, current: InstalledRelease?,
    brought: [String: [UInt8]], isStaged: Bool
  ) {
    self.isStaged = isStaged
    (tree, options, digests) = (session.tree, session.options, session.digests)
    manifest = bundle.manifest
    digest = bundle.digest.description
    self.bundle = bundle.isHead ? nil : bundle
    self.current = current
    self.brought = brought
  }

  /// Asks about new secrets of the active release.
  init(_ session: Session, current: InstalledRelease, brought: [String: [UInt8]]) {
    (tree, options, digests) = (session.tree, session.options, session.digests)
    manifest = current.manifest
    digest = current.id
    bundle = nil
    self.current = current
    self.brought = brought
    isStaged = true
  }

  /// Asks all rules.
  ///
  /// - Parameter keptBlobs: The files that a partial bundle may leave out.
  mutating func run(keptBlobs: KeptBlobs) throws(Refusal) {
    for file in manifest.files where file.fileClass != .program && file.fileClass != .data {
      // Units and variables are read by what follows; of other files those that a person may have filled in.
      guard file.size <= (file.fileClass == .configuration ? 16 << 10 : 1 << 20) else { continue }
      // Of a manifest alone only what it says itself is asked.
      texts[file.path] = try bundle?.text(of: file, limit: 1 << 20)
    }
    if let bundle {
      treeLinks = try TreeLinks.all(of: bundle, in: tree, after: current) { [texts] in texts[$0] }
    }
    for path in try writtenInTheWay() {
      refuse(
        .foreignFile, "a file that does not come from a bundle is in the way", path,
        help: "remove the file, or use --skip ND040 to set it aside")
    }
    awaited = try missingPackages()
    do throws(NodeFailure) {
      try identity()
      try distribution()
      try firstKeys()
      try features()
      try space()
      if bundle != nil { try units() }
      if bundle != nil || options.secrets != nil { try certificates() }
      try layout()
      try data()
      try checkStateIsWritable()
      if isLive {
        try ports()
        try addresses()
        clock()
        try peers()
      }
    } catch {
      throw error.refusal
    }
    if let bundle,
      manifest.files.contains(where: { $0.fileClass == .program || $0.path.hasPrefix(Places.units) })
    {
      let files = PlannedFileSystem(tree, bundle: bundle, treeLinks: treeLinks)
      let units = try checkCommands(in: files)
      try checkPrograms(of: units, reader: ProgramReader(files, bundle: bundle, keptBlobs: keptBlobs))
    }
    if !awaited.isEmpty {
      let isPremature = { (finding: Refusal) in Self.mendedByPackages.contains { $0.rawValue == finding.rule }
      }
      findings.removeAll(where: isPremature)
      warnings.removeAll(where: isPremature)
    }
    findings.sort { ($0.rule ?? "", $0.subject ?? "") < ($1.rule ?? "", $1.subject ?? "") }
  }

  /// Whether the active release has this very manifest.
  var isActive: Bool { current?.id.hasPrefix(digest) ?? false }

  mutating func refuse(
    _ rule: NodeRule, _ message: String, _ subject: String? = nil, help: String? = nil
  ) {
    findings.append(Refusal(rule: rule, message, subject: subject, help: help))
  }

  // MARK: Which machine

  private mutating func identity() throws(NodeFailure) {
    let target = manifest.target
    let floor = try Switching.floor(tree)
    if manifest.sequence < floor, options.allowDowngrade != manifest.sequence {
      refuse(
        .floor, "sequence \(manifest.sequence) is lower than \(floor), which was already active on this node",
        help: "build a release with a higher sequence, or use --allow-downgrade \(manifest.sequence)")
    }
    if manifest.sequence < floor, options.allowDowngrade == manifest.sequence, let current,
      let login = manifest.logins(notIn: current.manifest).first
    {
      refuse(
        .formerKey, "this earlier release admits a removed key as \(login.user): \(login.label)",
        help: "delete that key from `access` in these profiles too")
    }
    if let current, current.manifest.sequence == manifest.sequence,
      current.manifest.setDigest != manifest.setDigest
    {
      refuse(
        .otherSet, "a different build with sequence \(manifest.sequence) is active on this node",
        help: "increase release.sequence in fleet.yaml for every change")
    }
    if let waiting = try Confirmation.pending(tree), let current, !isActive {
      findings.append(waiting.refusal(current.title))
    }
    let known =
      try line("etc/imagegen/node")
      ?? current.map { "\($0.manifest.target.fleet)/\($0.manifest.target.node)" }
    let host = isLive ? tree.calls.name(.host) : try line("etc/hostname") ?? ""
    let label = String(decoding: Array(host.utf8.prefix { $0 != 46 }), as: UTF8.self)
    if known.map({ $0 != "\(target.fleet)/\(target.node)" }) ?? (label != target.node) {
      refuse(
        .node, "the bundle is for node '\(target.node)', but this is node '\(known ?? label)'",
        help: "install the bundle built for this node, or write FLEET/NODE to /etc/imagegen/node")
    }
    if tree.calls.name(.machine) != target.architecture {
      refuse(.processor, "the bundle is for \(target.architecture) machines")
    }
    try operatingSystem(target)
    try systemd()
  }

  private mutating func operatingSystem(_ target: BundleManifest.Target) throws(NodeFailure) {
    var system: [String: String] = [:]
    for path in ["etc/os-release", "usr/lib/os-release"] where system.isEmpty {
      guard let found = try tree.resolved(path), let bytes = try tree.read(found, limit: 1 << 16) else {
        continue
      }
      for (key, value) in UnitText.assignments(bytes) {
        system[key] = String(decoding: value.utf8.filter { $0 != 34 && $0 != 39 }, as: UTF8.self)
      }
    }
    let (id, version) = (system["ID"] ?? "", system["VERSION_ID"] ?? "")
    if id != target.system || Self.isLower(version, target.systemVersion) {
      refuse(
        .system,
        """
        the bundle needs \(target.system) \(target.systemVersion) or later, but this is \
        \(id.isEmpty ? "an unknown system" : id) \(version)
        """
      )
    }
  }

  /// Whether a version, numbers between dots, comes before another.
  static func isLower(_ version: String, _ other: String) -> Bool {
    let left = version.utf8.split(separator: 46).map { Int(String(decoding: Array($0), as: UTF8.self)) ?? 0 }
    let right = other.utf8.split(separator: 46).map { Int(String(decoding: Array($0), as: UTF8.self)) ?? 0 }
    for index in 0..<max(left.count, right.count) {
      let (one, two) = (index < left.count ? left[index] : 0, index < right.count ? right[index] : 0)
      if one != two { return one < two }
    }
    return false
  }

  private func line(_ path: String) throws(NodeFailure) -> String? {
    guard let bytes = try tree.read(path, limit: 4096) else { return nil }
    return String(decoding: Array(bytes.prefix { $0 != 10 }), as: UTF8.self)
  }

  // MARK: What it has

  private mutating func features() throws(NodeFailure) {
    for command in manifest.commands where try !hasProgram(command) {
      refuse(
        .command, "program '\(command)' is missing", command, help: "install the package that contains it")
    }
    let accounts = Accounts(
      passwd: try tree.read("etc/passwd", limit: Accounts.fileLimit) ?? [],
      group: try tree.read("etc/group", limit: Accounts.fileLimit) ?? [])
    for user in manifest.users where !user.isMade && accounts.owner(user.name) == nil {
      refuse(.account, "no user named '\(user.name)'", user.name, help: "create this user")
    }
    let made = Set(manifest.users.filter { $0.isMade }.map { $0.name })
    for file in manifest.files where accounts.owner(file.owner) == nil && !made.contains(file.owner) {
      refuse(.account, "no user named '\(file.owner)'", file.path)
    }
    guard isLive else { return }
    try kernel()
  }

  private mutating func kernel() throws(NodeFailure) {
    for setting in manifest.kernelSettings {
      if try tree.status(KernelSettings.path(of: setting)) == nil {
        refuse(.kernel, "the kernel has no setting '\(setting)'", setting)
      }
    }
    guard !manifest.kernelModules.isEmpty else { return }
    var known: [UInt8] = []
    let folder = "lib/modules/" + tree.calls.name(.release)
    for path in ["\(folder)/modules.dep", "\(folder)/modules.builtin"] {
      guard let found = try tree.resolved(path) else { continue }
      known += try tree.read(found, limit: 8 << 20) ?? []
    }
    known += try tree.read("proc/modules", limit: 1 << 20) ?? []
    let names = Self.moduleNames(known)
    for module in manifest.kernelModules where !names.contains(Self.moduleName(Array(module.utf8)[...])) {
      refuse(.kernel, "the kernel has no module '\(module)'", module)
    }
  }

  /// The first word of each line, without its path and `.ko…`.
  private static func moduleNames(_ text: [UInt8]) -> Set<String> {
    Set(
      text.split(separator: 10).map { line in
        let word = line.prefix { $0 != 58 && $0 != 32 }
        let name = word.split(separator: 47).last ?? word
        return moduleName(name.prefix { $0 != 46 })
      })
  }

  private static func moduleName(_ bytes: ArraySlice<UInt8>) -> String {
    String(decoding: bytes.map { $0 == 45 ? 95 : $0 }, as: UTF8.self)
  }

  /// Whether a program is there, by name or by absolute path, or is brought.
  func hasProgram(_ name: String) throws(NodeFailure) -> Bool {
    guard name.utf8.first != 47 else {
      let path = String(name.dropFirst())
      if manifest.files.contains(where: { $0.path == path && $0.mode & 0o111 != 0 }) { return true }
      if let row = manifest.files.first(where: { $0.encloses(path) }), mayRun(path, in: row) { return true }
      return try isExecutable(path)
    }
    for folder in [
      "usr/local/sbin", "usr/local/bin", "usr/sbin", "usr/bin", "sbin", "bin", "run/current-system/sw/bin",
    ] where try hasProgram("/\(folder)/\(name)") { return true }
    return false
  }

  /// Whether a tree has an executable file there, or a link on the way.
  private func mayRun(_ path: String, in row: BundleManifest.File) -> Bool {
    guard let bundle else { return true }
    var isFound: Bool = false
    do throws(Refusal) {
      try bundle.trees.walk(row) { entry throws(Refusal) in
        guard !isFound, (path + "/").hasPrefix(row.path + "/" + entry.path + "/") else { return }
        if case .file(let content) = entry.kind { isFound = content.isExecutable } else { isFound = true }
      }
    } catch {
      return false
    }
    return isFound
  }

  func isExecutable(_ path: String) throws(NodeFailure) -> Bool {
    guard let found = try tree.resolved(path), let status = try tree.status(found) else { return false }
    return status.kind == .file && status.mode & 0o111 != 0
  }

  // MARK: Space

  private mutating func space() throws(NodeFailure) {
    let staged = manifest.files.filter { !$0.path.hasPrefix(Places.units) }
    let units = manifest.files.filter { $0.path.hasPrefix(Places.units) }
    if !isStaged {
      try room(Places.releases, staged, for: "the release")
      try room(Places.sets, units, for: "units")
    }
    for wanted in manifest.spaces {
      let space = try tree.space(at: wanted.path)
      if UInt64(space.total) < wanted.bytes {
        refuse(
          .bytes,
          "/\(wanted.path) needs \(wanted.bytes) bytes, but its file system has only \(space.total)",
          wanted.path, help: "use a larger disk")
      }
    }
    guard isLive else { return }
    for mount in manifest.mounts { try mounted(mount) }
    try memory()
  }

  /// The kernel keeps some of the memory for itself before it counts the rest (proc(5), meminfo): an eighth is more.
  private mutating func memory() throws(NodeFailure) {
    let text = try tree.read("proc/meminfo", limit: 1 << 16) ?? []
    guard let row = text.split(separator: 10).first(where: { $0.starts(with: Array("MemTotal:".utf8)) }),
      let kilobytes = Int(String(decoding: row.filter { (48...57).contains($0) }, as: UTF8.self))
    else { return }
    let total = kilobytes.multipliedReportingOverflow(by: 1024)
    if !total.overflow, total.partialValue < manifest.memory / 8 * 7 {
      refuse(
        .memory,
        "the plan needs \(manifest.memory) bytes of memory, but this machine has \(total.partialValue)",
        help: "add memory, or change machine.memory in the profile")
    }
  }

  private mutating func room(
    _ path: String, _ files: [BundleManifest.File], for what: String
  ) throws(NodeFailure) {
    let space = try tree.space(at: path)
    if space.isReadOnly {
      refuse(.mountOptions, "/\(path) is on a file system that is mounted read-only", path)
    }
    if space.isNoExec, files.contains(where: { $0.mode & 0o111 != 0 }) {
      refuse(.mountOptions, "programs cannot run from /\(path): it is mounted noexec", path)
    }
    let folders = Set(files.flatMap { Places.parents($0.path) }).count
    // Every file takes whole blocks, every folder one; a few more for manifest, list and links.
    var (blocks, inodes): (Int, Int) = (folders + 16, folders + 16)
    for file in files {
      let former: BundleManifest.File? =
        file.tree == nil && file.size <= Staging.largeSize
        ? nil : current?.manifest.files.first { $0.path == file.path }
      guard let tree = file.tree else {
        if former?.digest != file.digest {
          (blocks, inodes) = (blocks + (file.size + space.block - 1) / space.block, inodes + 1)
        }
        continue
      }
      // Most files of a tree are the active release's. If they are not, staging fails and leaves nothing.
      let (count, bytes): (Int, Int) = (
        max(0, tree.files - (former?.tree?.files ?? 0)), max(0, tree.bytes - (former?.tree?.bytes ?? 0))
      )
      (blocks, inodes) = (
        blocks + tree.folders + bytes / space.block + count / 2, inodes + tree.folders + count
      )
    }
    let needed = blocks * space.block + BundleFormat.manifestLimit
    if needed > space.bytes {
      refuse(
        .bytes, "\(what) needs \(needed) bytes, but only \(space.bytes) are free in /\(path)", path,
        help: Reserve.help)
    }
    if inodes > space.inodes {
      refuse(
        .inodes,
        "\(what) needs \(inodes) inodes, but only \(space.inodes) are free in /\(path)",
        path, help: Reserve.help)
    }
  }

  /// The disk layout, as the plan has it: a file system of this type and size is mounted here (proc(5), mounts).
  private mutating func mounted(_ mount: BundleManifest.Mount) throws(NodeFailure) {
    let table = try tree.read("proc/1/mounts", limit: 4 << 20) ?? []
    let path = mount.path == "/" ? "." : String(mount.path.dropFirst())
    let rows = table.split(separator: 10).map { row in
      row.split(separator: 32).map { String(decoding: $0, as: UTF8.self) }
    }
    guard let row = rows.last(where: { $0.count > 3 && $0[1] == mount.path }), row[2] != "autofs" else {
      return refuse(.diskLayout, "nothing is mounted at \(mount.path)", mount.path)
    }
    if row[2] != mount.format {
      refuse(.diskLayout, "\(mount.path) is \(row[2]), but the disk layout says \(mount.format)", mount.path)
    }
    // A file system keeps some of its partition for itself: a tenth is more than any of them.
    let total = try tree.space(at: path).total
    if UInt64(total) < mount.bytes / 10 * 9 {
      refuse(
        .diskLayout, "\(mount.path) has \(total) bytes, but the disk layout says \(mount.bytes)", mount.path)
    }
  }
}
