internal import DiagnosticRendering
internal import Diagnostics
internal import Host
internal import Pipeline
internal import UnitLint

/// What files are called in the baseline: relative to its folder, so that every clone has the same names.
struct BaselineNames {
  private let setup: LintSetup
  private let registry: SourceRegistry

  init(_ setup: LintSetup, _ registry: SourceRegistry) {
    self.setup = setup
    self.registry = registry
  }

  subscript(source: SourceID) -> String { registry.path(of: source).map { name($0) } ?? "" }

  func name(_ path: String) -> String {
    Self.way(to: setup.place.absolute(path), from: setup.baselineFolder)
  }

  /// The way from a directory to a file, both absolute.
  private static func way(to path: String, from directory: String) -> String {
    let (parts, start) = (path.split(separator: "/"), directory.split(separator: "/"))
    let common = zip(parts, start).prefix { $0 == $1 }.count
    return (start.dropFirst(common).map { _ in ".." } + parts.dropFirst(common)).joined(separator: "/")
  }

  /// The name of a file that an older baseline calls by its absolute path, there or in another clone; of `files` the
  /// one whose own path ends like it.
  static func current(_ name: String, among files: Set<String>) -> String {
    guard name.hasPrefix("/") else { return name }
    let candidates = files.filter { file in
      name.hasSuffix("/" + file.split(separator: "/").drop { $0 == ".." }.joined(separator: "/"))
    }
    return candidates.max { ($0.utf8.count, $0) < ($1.utf8.count, $1) } ?? name
  }
}

extension LintRun {
  /// What a run looked at.
  struct Scope {
    /// The files asked about.
    var sources: Set<SourceID> = []
    /// The folders asked about, absolute: files that are gone from them were looked for.
    var folders: [String] = []
    /// The absolute directories of the fleets that were checked as a whole.
    var profileFolders: [String] = []
  }

  /// What of a report the baseline does not know, and what of the baseline is not found any more.
  func unknown(_ report: Report, _ baseline: Baseline, asked scope: Scope) -> Report {
    let names = BaselineNames(setup, registry)
    let files = Set(scope.sources.map { names[$0] })
    let home = WorkingFolder(setup.baselineFolder)
    let isProfile = { (file: String) in file.hasSuffix(".yaml") || file.hasSuffix(".nix") }
    let all = files.union(registry.paths.filter(isProfile).map(names.name))
    return baseline.applied(
      to: report, sources: SourceMap(registry: registry, read: SourceFile.bytes), name: { names[$0] },
      current: { BaselineNames.current($0, among: all) }
    ) { file, code in
      guard setup.settings.isReported(code) else { return false }
      let folders = isProfile(file) ? scope.profileFolders : scope.folders
      return files.contains(file)
        || folders.contains { WorkingFolder.relative(home.absolute(file), to: $0) != nil }
    }
  }
}
