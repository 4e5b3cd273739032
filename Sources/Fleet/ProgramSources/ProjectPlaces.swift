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
  public struct Resolved: Sendable {
    /// The fleet's directory, then that of the fleet which it uses.
    let fleets: [String]
    /// The directories of all fleets, and the parts of these two; a source may be inside.
    let profiles: [String]
    /// Of all fleets.
    private let names: Set<String>
    /// The directories that may have stores, with those of labs.
    public let stores: [String]
    /// Stores and results, with their names for findings.
    let closed: [(path: String, title: String)]
    private let results: [String]

    init(of location: FleetLocation) {
      let fleets = location.directories.map(HostFile.real)
      let name = location.name
      // A run with other directories, such as a lab's, still leaves out those that the fleet usually has.
      let both = { (given: String?, standard: String, entry: String) -> [String] in
        let usual = (location.places?.project ?? "") + standard
        // A fresh clone has only the line that keeps the fleet's directory out of git.
        let ignored = (try? HostFile.read(usual + "/.gitignore", limit: 1 << 20)) ?? []
        let isUsed =
          (try? HostFile.status(usual + "/" + entry)) != nil
          || ignored.split(separator: 10).contains { $0.elementsEqual("/\(entry)/".utf8) }
        return [given, isUsed ? usual : nil].compactMap { $0.map(HostFile.real) }
      }
      // With `--secrets .` the directory is the whole project.
      let own = { (path: String) in FileTree.relative(fleets[0], to: path) == nil ? path : path + "/" + name }
      self.fleets = fleets
      // An app may have files of its own beside the fleets.
      let shelves: [String] = both(location.places?.profiles, "profiles", FileTree.name(of: fleets[0]))
      let all: [String] = fleets + shelves.flatMap(Self.fleets(in:))
      names = Set(all.map(FileTree.name) + [name])
      profiles =
        Set(all).sorted() + fleets.flatMap { fleet in location.profileEntries.map { fleet + "/" + $0 } }
      let project: String = location.places?.project ?? ""
      let labs: [String] = [location.places?.out ?? "out", project + "out"].map { $0 + "/.lab/secrets" }
      stores = ([location.places?.secrets ?? "secrets", project + "secrets"] + labs).map(HostFile.real)
      results = both(location.places?.out, "out", name).map(own)
      closed =
        both(location.places?.secrets, "secrets", name).map { (own($0), "the secret store") }
        + results.map { ($0, "the output directory") }
        + fleets.map { ($0 + "/" + Fleet.storeIdentityFile, "the secret store") }
    }

    /// A directory that cannot be listed counts as a whole.
    private static func fleets(in shelf: String) -> [String] {
      guard let entries = try? HostFile.list(shelf) else { return [shelf] }
      return entries.map { shelf + "/" + $0.name }.filter {
        (try? HostFile.status($0 + "/fleet.yaml")) != nil
      }
    }

    /// Whether imagegen writes an entry of this name among the stores or the results.
    private func isOwn(_ entry: Substring) -> Bool { names.contains(String(entry)) || entry.hasPrefix(".") }

    /// Whether a path is among the stores or the results, but belongs to no fleet.
    func isStranger(_ path: String) -> Bool {
      closed.contains { place in
        !names.contains(FileTree.name(of: place.path))
          && FileTree.relative(path, to: place.path)?.split(separator: "/").first.map(isOwn) == false
      }
    }

    /// The directory above a name that is a copy of the stores or the results: `a/secrets` for `a/secrets/shop/keys/token`.
    func copiedPlace(above name: String) -> String? {
      let parts: [Substring] = name.split(separator: "/")
      let places: [String] = (closed.map(\.path) + stores).map(FileTree.name)
      return parts.indices.dropLast().first { places.contains(String(parts[$0])) && isOwn(parts[$0 + 1]) }
        .map { parts[...$0].joined(separator: "/") }
    }

    /// The directory of a name that marks it as a copy of a fleet's profiles, of its results, or of `.git`.
    func copiedDirectory(markedBy name: String) -> String? {
      let parts: [Substring] = name.split(separator: "/")
      guard let file = parts.last, let parent = parts.dropLast().last else { return nil }
      let isOfFleet: Bool = names.contains(String(parent)) && (file == "fleet.yaml" || file == "fleet.json")
      guard isOfFleet || (parent == ".git" && file == "HEAD") else { return nil }
      return copiedPlace(above: name) ?? parts.dropLast().joined(separator: "/")
    }

    /// The store or the results that a path is in.
    func closedPlace(of path: String) -> String? {
      closed.first { FileTree.relative(path, to: $0.path) != nil }?.title
    }

    /// The place that the output of a build step is in or above. A source among the profiles may have its output there.
    public func place(replacedBy output: String, of source: String, checkout top: String) -> String? {
      let contains = { (outer: String, inner: String) in FileTree.relative(inner, to: outer) != nil }
      let places: [(path: String, title: String)] =
        profiles.map { ($0, "the profiles") } + closed
        + [top, source].map { (HostFile.real($0 + "/.git"), "git's own directory") }
      return places.first {
        contains(output, $0.path) || (contains($0.path, output) && !contains($0.path, source))
      }?.title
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
