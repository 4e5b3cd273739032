internal import Diagnostics
internal import Digests
internal import FleetModel
internal import Host
internal import YAMLSources

/// A payload that is a directory: a program with what lies beside it.
///
/// Its digest is that of the list which `sha256sum` prints of all files, in order of their names' bytes. A link counts as a
/// copy of what it leads to.
enum PayloadDirectory {
  struct Found {
    let payload: Program.Payload
    let directory: ShippedDirectory
  }

  static func isDirectory(_ path: String, in folder: ProfileFolder) -> Bool {
    ((try? HostFile.status(folder.path + "/" + path)) ?? nil)?.kind == .directory
  }

  static func inspect(
    _ path: Sourced<String>, of name: Sourced<Name>, _ node: YAMLNode, in folder: ProfileFolder
  ) -> Checked<Found> {
    var report = Report()
    let refuse = { (rule: Rule, message: String, span: Span?, help: String?) in
      report.add(Diagnostic(rule, message, at: span, help: help))
      return Checked<Found>(nil, report)
    }
    guard let executable = node.text("executable") else {
      return refuse(
        MeaningRules.payloadMissing, "payload \(path.value) is a directory", path.span,
        "set `executable` to the path of the program in it")
    }
    if let finding = misplacement(of: executable, node) { return Checked(nil, Report(finding)) }
    let (files, directory): ([ScannedFile], ShippedDirectory)
    do throws(ShippingFlaw) { (files, directory) = try scan(path.value, in: folder) } catch {
      return Checked(nil, Report(error.finding(of: "payload \(path.value)", at: path.span)))
    }
    for flaw in privateFiles(among: files) {
      report.add(flaw.finding(of: "payload \(path.value)", at: path.span))
    }
    guard let program = files.first(where: { $0.file.name == executable.value }) else {
      let near = Suggestion.nearest(to: executable.value, in: files.map(\.file.name))
      return refuse(
        MeaningRules.payloadMissing, "payload \(path.value) does not contain \(executable.value)",
        executable.span, near.map { "did you mean \($0)?" })
    }
    let start: [UInt8]
    do throws(ShippingFlaw) { start = try program.start(MeaningRules.payloadMissing) } catch {
      return Checked(nil, Report(error.finding(of: "payload \(path.value)", at: path.span)))
    }
    if let flaw = PayloadContent.flaw(in: start, isExecuted: true) {
      return refuse(
        MeaningRules.payloadUnusable, "\(executable.value) in payload \(path.value) \(flaw.message)",
        executable.span, flaw.help)
    }
    let list = files.map { "\($0.file.digest)  \($0.file.name)\n" }.joined()
    let digest = SHA256.digest(of: Array(list.utf8))
    guard let expected = node.sourced("sha256", Grammar.sha256), expected.value == digest else {
      let isMissing = node["sha256"] == nil
      return refuse(
        isMissing ? MeaningRules.payloadMissing : MeaningRules.payloadDigest,
        isMissing
          ? "payload \(path.value) has no sha256" : "the digest of payload \(path.value) does not match",
        node["sha256"]?.span ?? path.span, "if its files are right, set sha256 to \(digest)")
    }
    let found = Found(
      payload: program.payload(startingWith: start, origin: path.origin, digest: expected.origin),
      directory: directory)
    return Checked(found, report)
  }

  /// A `path` that leaves no place for the other files of a directory.
  static func misplacement(of executable: Sourced<String>, _ node: YAMLNode) -> Diagnostic? {
    guard let place = node["path"], let text = place.scalarText, !text.hasSuffix("/" + executable.value)
    else { return nil }
    return Diagnostic(
      ProfileRules.contradiction, "\(text) does not end in \(executable.value)", at: place.span,
      help: "write the path of the program: the other files are installed around it")
  }

  private static func scan(_ path: String, in folder: ProfileFolder) throws(ShippingFlaw) -> (
    [ScannedFile], ShippedDirectory
  ) {
    let (rule, root) = (MeaningRules.payloadMissing, HostFile.real(folder.path + "/" + path))
    guard FileTree.relative(root, to: HostFile.real(folder.path)) == path else {
      throw ShippingFlaw(rule, "is behind a link", help: "copy the directory itself to \(folder.shown(path))")
    }
    return try scan(root: root, rule: rule) { folder.prefix + path + "/" + $0 }
  }

  /// - Parameters:
  ///   - root: Absolute, without links.
  ///   - source: Gives a name's path relative to the fleet's directory.
  static func scan(root: String, excluded: [String] = [], rule: Rule, source: (String) -> String)
    throws(ShippingFlaw) -> ([ScannedFile], ShippedDirectory)
  {
    var tree = FileTree()
    do throws(HostError) { try collect(try HostFolder(root), into: &tree) } catch {
      throw ShippingFlaw(rule, "is not complete: \(error.message)", help: "make the directory readable")
    }
    let selection = try tree.select(root, rule: rule) { name, path, _ in
      [name, FileTree.relative(path, to: root) ?? name].contains { name in
        excluded.contains { FileTree.relative(name, to: $0) != nil }
      }
    }
    // A link to an empty directory gives as little as the directory does.
    let stray = selection.strays.first {
      FileTree.relative($0.target, to: root) == nil || (try? HostFile.status($0.target)) == nil
    }
    if let stray {
      let isPython = FileTree.name(of: stray.name).hasPrefix("python")
      throw ShippingFlaw(
        rule,
        "has the link \(stray.name) to \(stray.text), which "
          + (FileTree.relative(stray.target, to: root) == nil ? "leads out of it" : "does not exist"),
        help: isPython
          ? "a virtual environment works only where it was created: use `pip install --target DIRECTORY` instead"
          : "remove the link, or replace it with the file itself")
    }
    let files: [ScannedFile] = try ScannedFile.scan(selection.members, rule: rule) { source($0.name) }
    return (files, ShippedDirectory(files, keeping: selection.links, in: root))
  }

  private static func collect(_ directory: borrowing HostFolder, into tree: inout FileTree) throws(HostError)
  {
    for entry in try directory.list() where tree.entries.count <= FileTree.mostFiles {
      let kind: FileTree.Kind
      switch entry.kind {
      case .directory:
        try collect(try directory.open(entry.name), into: &tree)
        continue
      case .file: kind = .file(isExecutable: (try directory.status(entry.name)?.mode ?? 0) & 0o100 != 0)
      case .link: kind = .link
      case .other: kind = .obstacle("a socket, a pipe or a device", help: "remove it")
      }
      tree.entries.append(FileTree.Entry(path: directory.path + "/" + entry.name, kind: kind))
    }
  }

  private static func privateFiles(among files: [ScannedFile]) -> [ShippingFlaw] {
    let isOfGit = { (found: ScannedFile) in
      found.file.name.utf8.split(separator: 47).contains { $0.elementsEqual(".git".utf8) }
    }
    let others = files.filter { !isOfGit($0) }
    let closed = others.filter { $0.isOwnersOnly && $0.secret == nil }.map(\.file.name)
    var flaws = others.compactMap { found in
      found.secret.map {
        ShippingFlaw(
          ShippingRules.privateFile, "has \(found.file.name), \($0), which every user on the node can read",
          help: "move it out of the directory, and declare the secret among the fleet's `secrets`")
      }
    }
    if others.count < files.count {
      flaws.append(
        ShippingFlaw(
          ShippingRules.privateFile, "has .git, so the nodes get the repository's history",
          help: "move it out of the directory, or use `source` instead of `payload`"))
    }
    if !closed.isEmpty {
      flaws.append(
        ShippingFlaw(
          ShippingRules.privateFile,
          "has files that only their owner can read here, but every user on the node: \(closed.abridged())",
          help: "move secrets out of the directory, and run `chmod a+r` for the rest"))
    }
    return flaws
  }
}
