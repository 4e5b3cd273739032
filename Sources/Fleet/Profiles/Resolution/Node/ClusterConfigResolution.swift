internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Resolves the contents of a node's `cluster-config.json`. `ClusterConfigCheck` reports the errors in its settings.
struct ClusterConfigResolution {
  let context: FleetContext
  let entry: NodeEntry
  /// The node's merged settings.
  let settings: YAMLNode

  /// Returns the file for a node whose services are resolved.
  ///
  /// Returns `nil` if the fleet has no `cluster-config`, or the node is not a member of the primary group.
  func resolve(for node: Node, secretsDirectory: TargetPath) -> ClusterConfig? {
    guard let section = context.profiles.fleet[FleetKeys.clusterConfig],
      let primary = section[ClusterConfigKeys.primary]
    else { return nil }
    let raftPort = section[ClusterConfigKeys.raftPort].value
    let members = section[ClusterConfigKeys.groups].compactMap {
      resolveMember(ofGroup: $0.value, on: node, raftPort: raftPort)
    }
    let primaryService = context.fleet.groups[primary.value]?.service.value ?? primary.value
    guard members.contains(where: { $0.service == primaryService }) else { return nil }
    let defaultPath = secretsDirectory.appending("cluster-config.json").map {
      Sourced($0, Origin.standard("cluster-config.path"))
    }
    guard let path = section[ClusterConfigKeys.path] ?? defaultPath else { return nil }
    let roleOrigin = settings[written: NodeKeys.clusterRole]?.origin ?? .standard("cluster-config.role")
    var config = ClusterConfig(
      path: path, role: Sourced(node.clusterRole, roleOrigin),
      clusterName: context.fleet.name.map(\.description), primary: primaryService, members: members,
      tls: section[ClusterConfigKeys.tls].flatMap { findTLSPaths(in: node.deliveries, authority: $0.value) })
    config.webhook = section[ClusterConfigKeys.webhook]
    return config
  }

  /// Returns how the node joins a group, or `nil` if it does not run that service with a join step and `raftPort`.
  private func resolveMember(ofGroup name: Name, on node: Node, raftPort: Name) -> ClusterConfig.Member? {
    guard let group = context.fleet.groups[name],
      let service = node.services.first(where: { $0.name.value == group.service.value }),
      let join = service.join, let port = service.ports.first(where: { $0.name.value == raftPort })
    else { return nil }
    let peers = (entry.initialPeers[group.name.value] ?? group.voters).map { voter in
      voter.map { name in
        let host = context.entry(name)?.host.value ?? name.description
        return "\(host):\(port.number.value)"
      }
    }
    return ClusterConfig.Member(
      service: service.name.value, leaderURL: join.leaderURL, raftAddress: join.raftAddress,
      initialPeers: peers)
  }

  /// Returns where an authority's certificate, a certificate from it and its key are delivered, or `nil` if one is not.
  private func findTLSPaths(in deliveries: [Delivery], authority: Name) -> ClusterConfig.TLS? {
    var paths: (authority: TargetPath?, certificate: TargetPath?, key: TargetPath?)
    for delivery in deliveries {
      switch delivery.reference {
      case .authorityCertificate(authority): paths.authority = delivery.path.value
      case .certificate(let request) where request.authority == authority:
        paths.certificate = delivery.path.value
      case .certificateKey(let request) where request.authority == authority: paths.key = delivery.path.value
      default: break
      }
    }
    guard let ca = paths.authority, let certificate = paths.certificate, let key = paths.key else {
      return nil
    }
    return ClusterConfig.TLS(authorityPath: ca, certificatePath: certificate, keyPath: key)
  }
}
