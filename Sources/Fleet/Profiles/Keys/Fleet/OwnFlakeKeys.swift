/// The keys that have an effect in a fleet with `flake`. They say how to reach and check a machine, and not what it runs.
enum OwnFlakeKeys {
  static let fleet: KeySelection = .init(keys: [
    FleetKeys.uses, FleetKeys.flake, FleetKeys.rollout, FleetKeys.groups,
  ])
  .adding(
    [
      FleetIdentityKeys.schemaVersion, FleetIdentityKeys.name, FleetIdentityKeys.domain,
      FleetIdentityKeys.imagegen,
    ],
    in: FleetKeys.fleet
  )
  .adding([NetworkKeys.cidr, NetworkKeys.site, NetworkKeys.managed], inEachOf: FleetKeys.networks)

  static let node: KeySelection = .init(keys: [
    NodeKeys.services, NodeKeys.configuration, NodeKeys.hostname, NodeKeys.addresses, NodeKeys.parameters,
  ])
  .adding([AccessKeys.ssh, AccessKeys.port, AccessKeys.jump, AccessKeys.user], in: NodeKeys.access)

  static let service: KeySelection = .init(keys: [
    ServiceKeys.service, ServiceKeys.existingUnit, ServiceKeys.description, ServiceKeys.parameters,
    ServiceKeys.health, ServiceKeys.tasks, ServiceKeys.posture,
  ])
  .adding([PortKeys.tcp, PortKeys.udp, PortKeys.network], inEachOf: ServiceKeys.ports)
  .adding([StartKeys.timeout, StartKeys.stopTimeout], in: ServiceKeys.start)
}
