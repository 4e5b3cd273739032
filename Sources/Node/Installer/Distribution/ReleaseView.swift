internal import Bundles
internal import InstallerCalls

/// Shows a staged release at its final paths, in one mount namespace and for reading alone. The node stays as it is, but for
/// the directories that the release needs.
struct ReleaseView {
  let tree: NodeTree
  let active: InstalledRelease?
  let staged: InstalledRelease
  /// Where the layers stay, for a unit: that cannot join this namespace, but it can be given the same layers. Each has a
  /// link to the directory that it covers. What is in `files` there takes the place of the release's file at that path.
  let persistentDirectory: String?

  private var layers: String { persistentDirectory.map { $0 + "/layers" } ?? "run/imagegen/view" }

  func enter() throws(InstallerError) {
    let (former, links): ([String: String], [String: String]) = (active?.links ?? [:], staged.links)
    let (formerMade, made): ([String], [String]) = (
      active?.manifest.host.madeFiles ?? [], staged.manifest.host.madeFiles
    )
    let added: [String] = links.keys.filter { former[$0] == nil && !$0.hasPrefix(NodePaths.unitDirectory) }
      .sorted()
    let gone: [String] = (former.keys.filter { !$0.hasPrefix(NodePaths.unitDirectory) } + formerMade).filter {
      links[$0] == nil && !made.contains($0)
    }
    try requireOwnMounts()
    makeDirectories()
    let replaced: [(stored: String, bytes: [UInt8])] = try replacements()
    let folders: Set<String> = Set(
      (added + gone + made + [NodePaths.current]).map { NodePaths.parent(of: $0) }
    )
    .union(replaced.isEmpty ? [] : [NodePaths.release(staged.id)])
    let outermost: [String] = folders.filter {
      !NodePaths.ancestors(of: $0).contains(where: folders.contains)
    }
    .sorted()
    for folder in outermost + [layers] { try tree.makeDirectories(folder) }
    if persistentDirectory == nil { try mount(["-t", "tmpfs", "-o", "mode=700", "none", "/" + layers]) }
    for (index, folder) in outermost.enumerated() { try cover(folder, with: "\(layers)/\(index)") }
    for path in gone where try tree.hasDirectories(above: path) { try tree.remove(path) }
    for path in added + made.filter({ !formerMade.contains($0) }) + [NodePaths.current] {
      try tree.makeDirectories(NodePaths.parent(of: path))
      try tree.removeTree(path)
    }
    for path in added { try tree.makeLink(links[path] ?? "", at: path) }
    for (path, name) in try ObsoleteFiles(tree, of: active, replacedBy: staged).findReturningFiles()
    where gone.contains(path) {
      try tree.rename(name, to: path)
    }
    try tree.makeLink("sets/" + staged.id, at: NodePaths.current)
    if let active { try WrittenFileMove(in: tree, to: staged).linkFiles(of: active, isView: true) }
    for (path, bytes) in replaced {
      guard let status = try tree.status(path) else {
        throw InstallerError(failedTo: "replace", path: path, errno: .missing)
      }
      try tree.replace(path, with: bytes, mode: status.mode, owner: (status.owner, status.group))
    }
    try RenderedFiles(tree: tree, release: staged).render(made)
    try showNames()
    // What a task wrote here would be lost without a word.
    for folder in outermost { try mount(["-o", "remount,bind,ro", "/" + folder]) }
    // A restore has to reach the disk.
    let record: RestoreRecord = try RestoreRecord(tree)
    for path in record.unfinishedRestores(for: staged).flatMap({ $0.directories }) {
      guard let index = outermost.firstIndex(where: { (path + "/").hasPrefix($0 + "/") }) else { continue }
      let real: String = "\(layers)/\(index)/lower" + path.dropFirst(outermost[index].count)
      if try tree.find(real) != nil {
        try mount(["--bind", "/" + real, "/" + path])
      }
    }
  }

  private func replacements() throws(InstallerError) -> [(stored: String, bytes: [UInt8])] {
    guard let persistentDirectory else { return [] }
    var found: [(stored: String, bytes: [UInt8])] = []
    for file in staged.manifest.files
    where try tree.find("\(persistentDirectory)/files/\(file.path)")?.kind == .file {
      let bytes: [UInt8]? = try tree.read(
        "\(persistentDirectory)/files/\(file.path)", limit: BundleFormat.memberLimit)
      found.append((NodePaths.stored(file.path, in: staged.id), bytes ?? []))
    }
    return found
  }

  private func showNames() throws(InstallerError) {
    let copy: String = layers + "/hosts"
    guard try tree.resolved(HostsFile.path) != nil,
      let text = try HostsFile(tree: tree).updatedContent(for: staged)
    else { return }
    try tree.replace(copy, with: text, mode: 0o644, owner: (0, 0))
    try mount(["--bind", "-o", "ro", "/" + copy, "/" + HostsFile.path])
  }

  private func requireOwnMounts() throws(InstallerError) {
    let isShared: Bool =
      try tree.link("proc/\(try tree.link("proc/self") ?? "1")/ns/mnt") == tree.link("proc/1/ns/mnt")
    guard isShared else { return }
    throw InstallerError(
      .notPermitted, "a view needs a mount namespace of its own",
      help: "run it in a shell of `unshare --mount`")
  }

  /// With their owners, before the view makes any for root. The switch reports what fails here.
  private func makeDirectories() {
    let files: [String] = staged.manifest.temporaryFiles.map { "/" + NodePaths.stored($0, in: staged.id) }
    guard !files.isEmpty else { return }
    _ = tree.calls.run(
      ["systemd-tmpfiles", "--create"] + files, input: [], outputLimit: 0, milliseconds: 60_000)
  }

  /// The directory is bound first, as its name could not stand among the options with a comma in it.
  private func cover(_ folder: String, with layer: String) throws(InstallerError) {
    for name in ["lower", "upper", "work"] { try tree.makeDirectories(layer + "/" + name) }
    try tree.makeLink("/" + folder, at: layer + "/folder")
    if let status = try tree.status(folder) {
      try tree.inFolder(layer + "/upper") { upper throws(InstallerError) in
        _ = tree.calls.changeOwner(upper, status.owner, status.group)
        _ = tree.calls.changeMode(upper, status.mode)
      }
    }
    try mount(["--bind", "/" + folder, "/\(layer)/lower"])
    let options: String = "lowerdir=/\(layer)/lower,upperdir=/\(layer)/upper,workdir=/\(layer)/work"
    // In a user namespace, the kernel cannot otherwise note that a directory has replaced a link.
    let isNested: Bool = tree.readWords(in: "proc/1/uid_map").contains { $0.last != "\(UInt32.max)" }
    try mount(["-t", "overlay", "-o", options + (isNested ? ",userxattr" : ""), "none", "/" + folder])
  }

  private func mount(_ words: [String]) throws(InstallerError) {
    let status: Int32 = tree.calls.run(["mount"] + words, input: [], outputLimit: 0, milliseconds: 30_000)
      .status
    guard status != 0 else { return }
    throw InstallerError(
      .missingFeature,
      "cannot show the staged release: mount \(words.joined(separator: " ")) exited with status \(status)",
      help: "use a kernel with overlayfs")
  }
}
