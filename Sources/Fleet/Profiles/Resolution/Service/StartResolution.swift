internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The stages that decide what depends on the fleet in a service's start. `ServiceDecoder` has read the rest of `start`.
enum StartResolution {
  /// Returns the service's start policy, with how often and how long a new release may fail before the node rolls back.
  static func addLimitsOfNewReleases(in tree: YAMLNode, for evaluation: Evaluation) -> StartPolicy {
    var policy = evaluation.service.start
    policy.attempts =
      tree[ServiceKeys.start]?[StartKeys.attempts]?.value
      ?? (isShortened(by: .fewerStartAttempts, in: tree, for: evaluation) ? 2 : nil)
    // A profile that states how long the start may take gets all of that time.
    policy.failsFast =
      policy.timeout.span == nil && isShortened(by: .fastHealthFailure, in: tree, for: evaluation)
    return policy
  }

  /// Returns the service's dependencies, each with the unit that it waits for and whether only other nodes run it.
  static func resolveDependencies(of template: ServiceTemplate, for evaluation: Evaluation) -> [Dependency] {
    template.fixed.dependencies.map { dependency in
      var dependency = dependency
      let other = dependency.service.value
      dependency.isRemote =
        dependency.strength == .requires && !evaluation.entry.services.contains(other)
        && evaluation.context.runners[other]?.isEmpty == false
      dependency.unit =
        dependency.point == .joined
        ? Service.joinUnit(of: other) : evaluation.context.unitNames[other] ?? "\(other).service"
      return dependency
    }
  }

  /// Returns whether a version's shorter limit applies. Cluster members are exempt, as they may fail until their peers start.
  private static func isShortened(
    by change: Compatibility.Change, in tree: YAMLNode, for evaluation: Evaluation
  ) -> Bool {
    guard evaluation.context.fleet.compatibility.includes(change), !tree.contains(ServiceKeys.join),
      evaluation.service.health.live?.quorum == nil, evaluation.service.health.ready?.quorum == nil
    else { return false }
    return !evaluation.context.fleet.groups.values.contains {
      $0.service.value == evaluation.service.name.value
    }
  }
}
