internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Collects what each service waits for, from its profile and from the overrides of all nodes.
struct StartPrerequisites {
  private var awaitedServices: [Name: Set<Name>] = [:]
  private var prerequisites: [Name: Set<Name>] = [:]

  /// Adds the dependencies and the quorum of one version of a service.
  mutating func add(_ template: ServiceTemplate, groups: [Name: QuorumGroup]) {
    let name = template.fixed.name.value
    for dependency in template.fixed.dependencies {
      prerequisites[name, default: []].insert(dependency.service.value)
      if dependency.point == .healthy { awaitedServices[name, default: []].insert(dependency.service.value) }
    }
    if let quorum = template.tree[ServiceKeys.health]?[HealthKeys.ready]?[ProbeKeys.quorum],
      let group = groups[quorum.value]
    {
      prerequisites[name, default: []].insert(group.service.value)
    }
  }

  /// Stores the results with the fleet's services.
  func record(in services: inout [Name: ServiceFacts]) {
    for (name, awaited) in awaitedServices { services[name]?.awaitedServices = awaited }
    for (name, needed) in prerequisites { services[name]?.prerequisites = needed }
  }
}
