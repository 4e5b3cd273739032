internal import Diagnostics
internal import Encodings
public import FleetModel
internal import Host

/// The files that a `source` stands for.
public struct SourceFiles: Sendable {
  /// Absolute, without links.
  public let path: String
  /// The top directory of its checkout.
  public let top: String
  public let isDirectory: Bool
  public let files: [ScannedFile]
  public let shipped: ShippedDirectory
  /// Names of the files that git neither tracks nor ignores.
  public let untracked: [String]
  /// Names of tracked files that are left out only because they share a directory with the stores or the results.
  private let displaced: [String]
  /// Exclusions that match nothing.
  public let idle: [String]
  /// Whether the files differ from those of the commit.
  let hasChanges: Bool

  /// - Parameter excluded: Names in the directory that are left out, with all below them.
  init(
    _ path: String, excluded: [String], in tree: WorkTree, places: ProjectPlaces.Resolved
  ) throws(ShippingFlaw) {
    (self.path, top) = (path, tree.top)
    if let flaw = Self.refusal(of: path, in: tree, places) { throw flaw }
    isDirectory = (try? HostFile.status(path))?.kind == .directory
    let leavesOut = { (name: String, file: String, directory: String) in
      places.leavesOut(file, of: directory) || excluded.contains { FileTree.relative(name, to: $0) != nil }
    }
    let names = { (paths: [String]) in
      paths.compactMap { file in
        FileTree.relative(file, to: path).flatMap { leavesOut($0, file, path) ? nil : $0 }
      }
    }
    let selection = try tree.tracked.select(path, rule: ShippingRules.missing, leavesOut: leavesOut)
    if let stray = selection.strays.first {
      let flaw = Self.refusal(of: stray.target, in: tree, places) ?? Self.notTracked(stray.target, in: tree)
      throw ShippingFlaw(
        flaw.rule, "has the link \(stray.name) to \(stray.text), which \(flaw.message)",
        help: "remove the link, or add \(stray.name) to the program's `exclude`")
    }
    guard !selection.members.isEmpty else { throw Self.notTracked(path, in: tree) }
    files = try ScannedFile.scan(selection.members, rule: ShippingRules.missing) {
      WorkingFolder.way(from: places.fleets[0], to: $0.path)
    }
    // A small source is shipped file by file, which takes copies.
    let isTree: Bool = files.count > ShippedTrees.mostListed.each
    let inner = selection.links.filter { isTree && names([$0.target]).count == 1 }
    shipped = ShippedDirectory(files, keeping: inner, in: path)
    let tracked =
      excluded.isEmpty ? [] : tree.tracked.entries.compactMap { FileTree.relative($0.path, to: path) }
    // What is behind a link has no entry of its own.
    idle = excluded.filter { name in
      !tracked.contains { FileTree.relative($0, to: name) != nil || FileTree.relative(name, to: $0) != nil }
    }
    displaced = tree.tracked.entries.filter {
      places.closedPlace(of: $0.path) != nil && places.isStranger($0.path)
    }
    .compactMap { FileTree.relative($0.path, to: path) }
    .filter { name in !excluded.contains { FileTree.relative(name, to: $0) != nil } }
    // Whoever follows the help should not commit a secret.
    untracked = names(tree.untracked).filter { !SecretContent.isEnvironment(FileTree.name(of: $0)) }
    // A submodule above the source may be at another commit.
    hasChanges =
      !names(tree.changed).isEmpty
      || tree.changed.contains { file in
        FileTree.relative(path, to: file) != nil
          || selection.targets.contains {
            FileTree.relative(file, to: $0) != nil && !places.leavesOut(file, of: $0)
          }
      }
  }

  public var displacement: ShippingFlaw? {
    guard !displaced.isEmpty else { return nil }
    return ShippingFlaw(
      ShippingRules.untracked,
      "has files in the directory of the secret store or of the results, which no node gets: \(displaced.abridged())",
      help: "move them if the program needs them; otherwise add their directory to `exclude`")
  }

  /// A path for git in the working directory; at the top of the checkout if that is elsewhere.
  public static func word(_ path: String, in top: String) -> String {
    let here = WorkingFolder().path ?? top
    let way = WorkingFolder.way(from: FileTree.relative(here, to: top) == nil ? top : here, to: path)
    return shellWord(way.hasPrefix("-") ? "./" + way : way)
  }

  private static func notTracked(_ path: String, in tree: WorkTree) -> ShippingFlaw {
    ShippingFlaw(
      ShippingRules.missing, "is not tracked by git", help: "run `git add \(word(path, in: tree.top))`")
  }

  private static func refusal(of path: String, in tree: WorkTree, _ places: ProjectPlaces.Resolved)
    -> ShippingFlaw?
  {
    if let place = places.closedPlace(of: path) {
      return ShippingFlaw(
        ShippingRules.outside, "is in \(place)",
        help: "name a file of your own; a service gets secrets through `credentials`")
    }
    guard FileTree.relative(path, to: tree.top) != nil else {
      return ShippingFlaw(
        ShippingRules.outside, "is outside the repository",
        help: "move it into the repository, or add it as a submodule")
    }
    guard (try? HostFile.status(path)) == nil else { return nil }
    return ShippingFlaw(
      ShippingRules.missing, "does not exist", help: "write its path relative to the directory of fleet.yaml")
  }
}
