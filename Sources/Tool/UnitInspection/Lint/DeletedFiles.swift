internal import Diagnostics
internal import Host
internal import Profiles
internal import SystemdUnits
internal import UnitGraphs
internal import UnitLint

/// The files that a pending commit deletes, as far as they matter to the linter.
struct DeletedFiles {
  /// The units that the files are, or whose drop-ins or links they are.
  let units: Set<UnitName>
  /// Whether one of them has the linter's settings.
  let includesSettings: Bool

  /// Asks git about a directory. Outside a repository, nothing is deleted.
  init(in tree: String) throws(CommandFailure) {
    let paths = try (IgnoreFile.isInRepository(tree) ? Self.paths(in: tree) : []).map { $0.pieces(at: "/") }
    let names = paths.flatMap { $0.suffix(2) }.map { component in
      let name = String(component)
      return UnitSearch.isPartOfUnit(name) ? name.pieces(at: ".").dropLast().joined(separator: ".") : name
    }
    units = Set(names.compactMap { UnitName($0) ?? UnitSourceNames.variant($0)?.unit })
    includesSettings = paths.contains { $0.last == LintConfiguration.fileName[...] }
  }

  /// Returns the paths of the remaining files that belong to the deleted units, start them or name them.
  func referringFiles(in input: LintInput) -> [String] {
    guard !units.isEmpty else { return [] }
    let entries = input.selection.hosts.flatMap { host in
      host.files.entries.filter { host.files.asked?.contains($0.source) ?? true }
    }
    let referring = entries.filter { entry in
      units.contains { unit in
        if entry.path.hasPrefix(unit.withoutType + ".") || entry.path.hasSuffix("/\(unit)") { return true }
        guard case .file(let bytes) = entry.content else { return false }
        return String(decoding: bytes, as: UTF8.self).has(words: unit.description)
      }
    }
    return Set(referring.compactMap { input.selection.registry.path(of: $0.source) }).sorted()
  }

  private static func paths(in tree: String) throws(CommandFailure) -> [String] {
    do {
      return try Git(directory: tree, seesPendingCommit: true).records([
        "diff", "--cached", "--name-only", "--no-renames", "--diff-filter=D", "--relative", "-z",
      ])
    } catch {
      throw CommandFailure(
        status: .environment, message: "git cannot list the deleted files: \(error.message)",
        help: "run `git status` to see what is wrong with git or the repository")
    }
  }
}
