internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The stages that decide what depends on the fleet in a service's start. `ServiceDecoder` has read the rest of `start`.
enum StartResolution {
  /// Returns the service's start policy, with how often and how long a new release may fail before the node rolls back.
  static func addLimitsOfNewReleases(in tree: YAMLNode, for evaluation: Evaluation) -> StartPolicy {
    var policy = evaluation.service.start
    let isMember = isClusterMember(tree, for: evaluation)
    policy.attempts =
      tree[ServiceKeys.start]?[StartKeys.attempts]?.value ?? (isMember ? nil : 2)
    // A profile that states how long the start may take gets all of that time.
    policy.failsFast = policy.timeout.span == nil && !isMember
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

  /// Returns whether the service is a member of a cluster, which may fail until its peers start.
  private static func isClusterMember(_ tree: YAMLNode, for evaluation: Evaluation) -> Bool {
    let service = evaluation.service
    return tree.contains(ServiceKeys.join) || service.health.live?.quorum != nil
      || service.health.ready?.quorum != nil
      || evaluation.context.fleet.groups.values.contains { $0.service.value == service.name.value }
  }
}
