public import Diagnostics
public import FleetModel
internal import Host

/// A directory of a program, with each of its files read once.
public struct ScannedDirectory {
  public let files: [ScannedFile]
  /// The files and links that nodes get.
  public let shipped: ShippedDirectory

  /// Reads every file below `root`, and throws if a link leads out of it or a file cannot be shipped.
  ///
  /// - Parameters:
  ///   - root: An absolute path without links.
  ///   - excluded: Paths to leave out, relative to `root`.
  ///   - rule: The rule under which an error is reported.
  ///   - source: Gives a name's path relative to the fleet's directory.
  public init(root: String, excluding excluded: [String] = [], rule: Rule, source: (String) -> String)
    throws(ShippingFlaw)
  {
    var tree = FileTree()
    do throws(HostError) { try Self.collect(try HostFolder(root), into: &tree) } catch {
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
    files = try ScannedFile.scan(selection.members, rule: rule) { source($0.name) }
    shipped = ShippedDirectory(files, keeping: selection.links, in: root)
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

  /// Returns a finding for the secrets, git history and owner-only files that every user on a node could read.
  ///
  /// - Parameter publicNames: The files that the profile declares public.
  public func findPrivateFiles(except publicNames: [String]) -> [ShippingFlaw] {
    let files = files.filter { !publicNames.contains($0.file.name) }
    let payload = OutgoingFiles(
      kind: .payload, files: files, publicNames: publicNames, subject: "", span: nil)
    let isOfGit = { (found: ScannedFile) in
      found.file.name.utf8.split(separator: 47).contains { $0.elementsEqual(".git".utf8) }
    }
    let others = files.filter { !isOfGit($0) }
    let closed = others.filter { $0.isOwnersOnly && $0.secret == nil }.map(\.file.name)
    var flaws = others.compactMap { found in
      found.secret.map {
        ShippingFlaw(
          ShippingRules.privateFile, "has \(found.file.name), \($0), which every user on the node can read",
          help: "move it out of the directory, and declare the secret among the fleet's `secrets`"
            + payload.publicAdvice(for: [found]))
      }
    }
    if others.count < files.count {
      flaws.append(
        ShippingFlaw(
          ShippingRules.privateFile, "has .git, so the nodes get the repository's history",
          help: "move it out of the directory, or use `source` instead of `payload`", severity: .warning))
    }
    if !closed.isEmpty {
      flaws.append(
        ShippingFlaw(
          ShippingRules.privateFile,
          "has files that only their owner can read here, but every user on the node: \(closed.abridged())",
          help: "move secrets out of the directory, and run `chmod a+r` for the rest", severity: .warning))
    }
    return flaws
  }
}
