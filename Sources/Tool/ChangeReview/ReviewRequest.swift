internal import DiagnosticRendering
public import Diagnostics
internal import Host

/// What `imagegen review` is asked to compare.
public struct ReviewRequest: Sendable {
  public let base: String
  /// `nil` for the working tree.
  public let head: String?
  /// The only directory whose fleets are reviewed.
  public var profiles: String?
  /// Directories that are left alone, besides `secrets` and `out` next to `profiles`.
  public var secrets: String?
  public var out: String?
  /// How many nodes are compared at once.
  public var jobs = 1

  public init(base: String, head: String?) { (self.base, self.head) = (base, head) }

  /// Compares copies of the two states. It writes only to a temporary directory, which it removes.
  public nonisolated(nonsending) func answer() async throws(CommandFailure) -> Review {
    do throws(CommandFailure) {
      return try await review(try Repository())
    } catch {
      // The names of files and branches are strangers' text here too.
      throw CommandFailure(
        status: error.status, message: DiagnosticRenderer.harmless(error.message),
        help: error.help.map(DiagnosticRenderer.harmless))
    }
  }

  private nonisolated(nonsending) func review(_ repository: Repository) async throws(CommandFailure) -> Review
  {
    let places = try FleetPlaces(self, top: repository.top)
    let revisions = try Revisions(base: base, head: head, in: repository)
    let old = try TreeListing(revisions.start, of: repository)
    let new = try TreeListing(revisions.head?.id, of: repository)
    let fleets = places.fleets(in: old) + places.fleets(in: new)
    if let profiles, fleets.isEmpty {
      throw .usage(
        "no fleet in \(profiles), before or after the change",
        help: "remove --profiles: review finds all fleets")
    }
    guard old.entries != new.entries else { return Review(revisions) }
    let scratch = try onHost { () throws(HostError) in
      HostFile.real(try HostFile.makeTemporaryDirectory(prefix: "imagegen-review"))
    }
    HostInterruption.remove(scratch)
    defer {
      try? HostFile.removeTree(scratch)
      HostInterruption.remove(nil)
    }
    let closed = places.closed(for: fleets)
    let trees = TreePair(
      base: try Snapshot(old, of: repository, at: scratch + "/base", closed: closed),
      head: try Snapshot(new, of: repository, at: scratch + "/head", closed: closed))
    guard !trees.changed.isEmpty else { return Review(revisions) }
    let units = UnitReview(trees).changes
    var ofFleets = FleetReview(trees, places: places, jobs: jobs)
    try await ofFleets.run()
    let stores: StoreReview = try StoreReview(trees, in: closed, of: repository)
    return Review(
      revisions,
      changes: units + ofFleets.changes + stores.changes
        + Self.uncopied(trees, closed: closed, besides: stores.paths),
      passedOver: ofFleets.passedOver)
  }

  /// Changed files that a copy lacks.
  private static func uncopied(_ trees: TreePair, closed: [String], besides reviewed: Set<String>) -> [Change]
  {
    trees.changed.filter { !reviewed.contains($0) }.compactMap { path in
      (trees.head.obstacles[path] ?? trees.base.obstacles[path]).map { obstacle in
        .notReviewed(closed.first(where: path.isWithin) ?? path, "\(own: obstacle.rawValue)")
      }
    }
  }
}
