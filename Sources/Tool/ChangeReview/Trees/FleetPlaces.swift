internal import Diagnostics
internal import Host
internal import ProgramSources

/// Where a repository may have fleets, and where their secrets and results are.
struct FleetPlaces {
  private static let file = "fleet.yaml"

  /// From the command line, as paths of the repository.
  private let profiles: String?
  private let secrets: String?
  private let out: String?

  init(_ request: ReviewRequest, top: String) throws(CommandFailure) {
    let inside = { (path: String) -> String? in
      let real = HostFile.real(path)
      return real.isWithin(top) ? real.parts.dropFirst(top.parts.count).joined(separator: "/") : nil
    }
    (profiles, secrets, out) = (
      request.profiles.flatMap(inside), request.secrets.flatMap(inside), request.out.flatMap(inside)
    )
    if let given = request.profiles, profiles == nil {
      throw .usage(
        "--profiles \(given) is outside the repository", help: "remove it: review finds all fleets")
    }
  }

  /// The directories with a fleet.yaml, in order.
  func fleets(in listing: TreeListing) -> [String] { fleets(among: listing.entries.map(\.path)) }

  func fleets(among paths: [String]) -> [String] {
    paths.filter { $0.fileName == Self.file && $0.isWithin(profiles ?? "") }.map(\.directory).sorted()
  }

  static func file(of fleet: String) -> String { fleet.child(file) }

  /// Whether `imagegen check` reads a directory, whatever its fleet.yaml says.
  func isExpected(_ fleet: String) -> Bool {
    [fleet, fleet.directory].contains { $0 == profiles || $0.fileName == "profiles" }
  }

  /// The stores and results of the projects that these fleets are in.
  func closed(for fleets: [String]) -> [String] {
    let projects = Set(fleets.compactMap(Self.project))
    let usual = projects.flatMap { [$0.child("secrets"), $0.child("out")] }
    // With `--secrets .` the directory is the whole project.
    return (usual + [secrets, out].compactMap { $0 }).filter { place in
      !place.isEmpty && !fleets.contains { $0.isWithin(place) }
    }
  }

  /// What the sources of a fleet leave out, in a copy.
  func project(of fleet: String, in tree: Snapshot) -> ProjectPlaces {
    let project = Self.project(of: fleet) ?? ""
    let place = { (given: String?, name: String) in tree.place(of: given ?? project.child(name)) }
    return ProjectPlaces(
      project: tree.place(of: project) + "/", profiles: place(profiles, "profiles"),
      secrets: place(secrets, "secrets"), out: place(out, "out"))
  }

  private static func project(of fleet: String) -> String? {
    let parts = fleet.parts
    return parts.lastIndex(of: "profiles").map { parts[..<$0].joined(separator: "/") }
  }
}
