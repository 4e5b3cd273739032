internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// All services of one node, as `NodeServiceResolution` returns them.
struct ResolvedNodeServices {
  /// The services that the node can run, sorted by name.
  var services: [Service] = []
  /// The secrets and certificates of all services. Several of them may have the same path.
  var deliveries: [Delivery] = []
  /// The entries of the services' `repositories`.
  var repositories: [(name: Sourced<Name>, node: YAMLNode)] = []
  var peerReferences: PeerReferences = .init()
  /// The services with an error that may have changed their variables or tasks.
  var doubtfulServices: Set<Name> = []
  /// Whether a service refers to something that is known only once the whole node is resolved.
  var needsDraft: Bool = false
  var report: Report = .init()

  /// Adds what the resolution of one service has made besides the service: its findings, deliveries and references.
  mutating func collect(from resolved: ResolvedService) {
    report.merge(resolved.evaluation.report)
    deliveries += resolved.deliveries
    peerReferences.names.formUnion(resolved.evaluation.namedPeers)
    peerReferences.networks = resolved.evaluation.peerNetworks
    needsDraft = needsDraft || resolved.evaluation.needsDraft
  }
}
