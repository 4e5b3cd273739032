internal import FleetModel
internal import Host

/// The directories that imagegen keeps in a project. A source never includes them.
public struct ProjectPlaces: Sendable {
  /// What stands before the default places: empty, or the way up to the project with a slash.
  private let project: String
  private let profiles: String
  private let secrets: String
  let out: String

  public init(project: String = "", profiles: String, secrets: String, out: String) {
    (self.project, self.profiles, self.secrets, self.out) = (project, profiles, secrets, out)
  }

  /// The same for one fleet, as absolute paths without links.
  struct Resolved {
    /// The fleet's directory, then that of the fleet which it uses.
    let fleets: [String]
    /// Where profiles are; a source may be inside.
    let profiles: [String]
    /// Stores and results, with their names for findings.
    let closed: [(path: String, title: String)]
    /// The results, and the name of the fleet in them.
    private let results: (paths: [String], name: String)

    init(of set: ProfileSet) {
      let fleets = set.folders.map { HostFile.real($0.path) }
      let name = set.name ?? ""
      // A run with other directories, such as a lab's, still leaves out those that the fleet usually has.
      let both = { (given: String?, standard: String, entry: String) -> [String] in
        let usual = (set.places?.project ?? "") + standard
        // A fresh clone has only the line that keeps the fleet's directory out of git.
        let ignored = (try? HostFile.read(usual + "/.gitignore", limit: 1 << 20)) ?? []
        let isUsed =
          (try? HostFile.status(usual + "/" + entry)) != nil
          || ignored.split(separator: 10).contains { $0.elementsEqual("/\(entry)/".utf8) }
        return [given, isUsed ? usual : nil].compactMap { $0.map(HostFile.real) }
      }
      // With `--secrets .` the directory is the whole project.
      let own = { (path: String) in FileTree.relative(fleets[0], to: path) == nil ? path : path + "/" + name }
      let parts = ["fleet.yaml"] + DocumentKind.allCases.compactMap(\.folder)
      self.fleets = fleets
      profiles =
        both(set.places?.profiles, "profiles", FileTree.name(of: fleets[0])) + fleets
        + fleets.flatMap { fleet in parts.map { fleet + "/" + $0 } }
      results = (both(set.places?.out, "out", name).map(own), name)
      closed =
        both(set.places?.secrets, "secrets", name).map { (own($0), "the secret store") }
        + results.paths.map { ($0, "the output directory") }
        + fleets.map { ($0 + "/" + Fleet.storeIdentityFile, "the secret store") }
    }

    /// The store or the results that a path is in.
    func closedPlace(of path: String) -> String? {
      closed.first { FileTree.relative(path, to: $0.path) != nil }?.title
    }

    /// The place that the output of a build step is in or above. A source among the profiles may have its output there.
    ///
    /// An output is harmless if it is only beside imagegen's files, as `out/site` and `profiles/shop/dist` are.
    func place(replacedBy output: String, of source: String, checkout top: String)
      -> (title: String, isHarmless: Bool)?
    {
      let contains = { (outer: String, inner: String) in FileTree.relative(inner, to: outer) != nil }
      let places: [(path: String, title: String)] =
        profiles.map { ($0, "the profiles") } + closed
        + [top, source].map { (HostFile.real($0 + "/.git"), "git's own directory") }
      let met: [(path: String, title: String)] = places.filter {
        contains(output, $0.path) || (contains($0.path, output) && !contains($0.path, source))
      }
      let harmed = met.first { place in
        guard let entry = FileTree.relative(output, to: place.path)?.split(separator: "/").first else {
          return true
        }
        if results.paths.contains(place.path) { return entry == results.name || entry.hasPrefix(".") }
        return !fleets.contains { contains(place.path, $0) }
      }
      return (harmed ?? met.first).map { ($0.title, harmed == nil) }
    }

    /// Whether a directory of the user's leaves out a path below it.
    func leavesOut(_ path: String, of directory: String) -> Bool {
      closedPlace(of: path) != nil
        || profiles.contains {
          FileTree.relative(path, to: $0) != nil && FileTree.relative($0, to: directory)?.isEmpty == false
        }
    }
  }
}
