/// The keys that have an effect in a fleet with `flake`. They say how to reach, check and install a machine, and not what
/// it runs.
enum OwnFlakeKeys {
  /// The keys of a fleet in which no node boots from the network.
  static let fleet: KeySelection = .init(keys: [
    FleetKeys.uses, FleetKeys.flake, FleetKeys.rollout, FleetKeys.groups,
  ])
  .adding(
    [
      FleetIdentityKeys.schemaVersion, FleetIdentityKeys.name, FleetIdentityKeys.domain,
      FleetIdentityKeys.imagegen, FleetIdentityKeys.formed,
    ],
    in: FleetKeys.fleet
  )
  .adding([NetworkKeys.cidr, NetworkKeys.site, NetworkKeys.managed], inEachOf: FleetKeys.networks)

  /// The keys of a fleet, with those that only boot images use.
  static let bootingFleet: KeySelection = fleet.adding(
    [NetworkKeys.gateway, NetworkKeys.onLink, NetworkKeys.dns], inEachOf: FleetKeys.networks)

  /// The keys of a node without a `mac`.
  static let node: KeySelection = .init(keys: [
    NodeKeys.services, NodeKeys.configuration, NodeKeys.hostname, NodeKeys.addresses, NodeKeys.parameters,
  ])
  .adding([AccessKeys.ssh, AccessKeys.port, AccessKeys.jump, AccessKeys.user], in: NodeKeys.access)
  .adding([TargetKeys.architecture], in: NodeKeys.target)

  /// The keys of a node, with those that only its boot image uses.
  static let bootingNode: KeySelection = node.adding([NodeKeys.mac, NodeKeys.netboot])
    .adding([AccessKeys.authorizedKeys], in: NodeKeys.access)

  /// What a node must have once its profiles are merged. Its flake has the layout, so `disk` only lists the disks.
  static let composedNodeSchema: ObjectSchema = .init(
    "a node", keys: [NodeKeys.netboot, Field("disk", type: .object(diskSchema), summary: "", example: "")])

  static let service: KeySelection = .init(keys: [
    ServiceKeys.service, ServiceKeys.existingUnit, ServiceKeys.description, ServiceKeys.parameters,
    ServiceKeys.health, ServiceKeys.tasks, ServiceKeys.posture,
  ])
  .adding([PortKeys.tcp, PortKeys.udp, PortKeys.network], inEachOf: ServiceKeys.ports)
  .adding([StartKeys.timeout, StartKeys.stopTimeout], in: ServiceKeys.start)

  private static let diskSchema: ObjectSchema = .init("the disks of a flake", keys: [DiskoFileKeys.wipes])
}

extension KeySelection {
  /// Returns these keys of a node with those that describe the disks which its flake may wipe.
  func addingDisks() -> KeySelection {
    adding([DiskoFileKeys.wipes, DiskoFileKeys.firmware], in: NodeKeys.disk)
  }
}
