/// The keys that have an effect in a fleet with `flake`. They say how to reach and check a machine, and not what it runs.
enum OwnFlakeKeys {
  static let fleet: KeySelection = .init(
    "fleet.schema", "fleet.name", "fleet.domain", "fleet.imagegen", "uses", "flake", "rollout", "groups",
    "networks.*.cidr", "networks.*.site", "networks.*.managed")
  static let node: KeySelection = .init(
    "services", "configuration", "hostname", "addresses", "parameters", "access.ssh", "access.port",
    "access.jump", "access.user")
  static let service: KeySelection = .init(
    "service", "existing-unit", "description", "parameters", "ports.*.tcp", "ports.*.udp", "ports.*.network",
    "health", "tasks", "posture", "start.timeout", "start.stop-timeout")
}
