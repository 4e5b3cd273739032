internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Whether `cluster-config` names what there is: seen once for the fleet, not on each node.
enum ClusterConfigCheck {
  static func report(on config: YAMLNode?, in context: FleetContext) -> Report {
    var report = Report()
    guard let config, let primary = config[ClusterConfigKeys.primary] else { return report }
    let groups = config[ClusterConfigKeys.groups]
    if !groups.contains(where: { $0.value == primary.value }) {
      let listed = groups.map(\.value.description).joined(separator: ", ")
      report.add(
        Diagnostic(
          MeaningRules.clusterConfig, "primary group \(primary.value) is not listed in groups",
          at: primary.span,
          related: config[written: ClusterConfigKeys.groups].map { [Label("the groups", at: $0.span)] } ?? [],
          help: "add it to groups, or use a listed one: \(listed)")
      )
    }
    for group in groups {
      guard let declared = context.fleet.groups[group.value] else {
        report.add(.undeclaredGroup(group.value.description, at: group.span, among: context.fleet.groups))
        continue
      }
      report.merge(check(declared, named: group, raft: config[ClusterConfigKeys.raftPort], in: context))
    }
    if let tls = config[ClusterConfigKeys.tls], context.fleet.authorities[tls.value] == nil {
      let nearest = Suggestion.nearest(
        to: tls.value.description, in: context.fleet.authorities.keys.map(\.description).sorted())
      report.add(
        Diagnostic(
          MeaningRules.unknownAuthority, "no certificate authority named \(tls.value)", at: tls.span,
          help: nearest.map { "did you mean \($0)?" } ?? "declare it under authorities in fleet.yaml"))
    }
    return report
  }

  private static func check(
    _ group: QuorumGroup, named name: Sourced<Name>, raft: Sourced<Name>, in context: FleetContext
  ) -> Report {
    let service = group.service.value
    guard let template = context.templates[service], !context.isBroken(service) else { return Report() }
    if !template.tree.contains(ServiceKeys.join) {
      return Report(
        Diagnostic(
          MeaningRules.clusterConfig, "group \(name.value) is for \(service), which has no join step",
          at: name.span,
          related: template.fixed.name.span.map { [Label("the service", at: $0)] } ?? [],
          help: "add a join step to \(service), or remove the group from the list"))
    }
    if let declared = context.ports[service]?[raft.value] {
      guard declared.isRange else { return Report() }
      return Report(declared.rangeError(for: "cluster-config", at: raft.span ?? name.span))
    }
    return Report(
      Diagnostic(
        MeaningRules.clusterConfig, "\(service) has no port named \(raft.value) for its peers",
        at: raft.span ?? name.span,
        help: "set raft-port to the name of that port"))
  }
}
