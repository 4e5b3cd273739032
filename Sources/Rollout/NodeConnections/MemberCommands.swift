internal import Bundles

/// What happens on a node that leaves its clusters, and on one that returns.
extension NodeShell {
  static let removalMarker = "/var/lib/imagegen/" + DeparturePlan.retirementMarker

  /// Stops units for good, and renames what a former member must not return with. Nothing is deleted.
  ///
  /// - Parameter paths: State directories and the markers of the first boot.
  public func retire(units: [String], paths: [String], stopSeconds: Int, on host: RemoteHost)
    async throws(ConnectionFailure)
    -> Outcome
  {
    try await command(
      Resource.retireMember, [Self.removalMarker] + units + ["--"] + paths, on: host,
      seconds: 300 + stopSeconds)
  }

  /// Lets the units of a removed node start again, and restarts those that are named.
  public func readmit(starting units: [String], on host: RemoteHost) async throws(ConnectionFailure)
    -> Outcome
  {
    try await command(
      Resource.readmitMember, [Self.removalMarker] + units, on: host)
  }
}
