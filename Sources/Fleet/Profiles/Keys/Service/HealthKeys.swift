internal import FleetModel

/// The keys of a service's `health`.
enum HealthKeys {
  static let schema: ObjectSchema = .init("health", keys: [live, ready, leader, steady])

  static let live: Field = .init(
    "live", type: .variants(ProbeKeys.variants),
    summary: "Checks that the process answers, even on a lone node.", effect: .outputs([.bundle, .files]),
    example: "{tcp: api}")

  static let ready: Field = .init(
    "ready", type: .variants(ProbeKeys.variants), summary: "Checks that the service can do its work.",
    example: "{http: api, path: /health}")

  static let leader: Field = .init(
    "leader", type: .variants(ProbeKeys.variants),
    summary: "Holds on the node that leads. A rollout changes that one last.", effect: .outputs([.bundle]),
    example: "{http: api, path: /primary}")

  static let steady: DefaultedKey<TimeSpan> = .init(
    "steady", type: Grammar.steadiness,
    summary: "How long the service has to stay ready before a node keeps a release. Rounded up to seconds.",
    default: Health.standardSteady.description, effect: .command("deploy"), example: "30s")
}
