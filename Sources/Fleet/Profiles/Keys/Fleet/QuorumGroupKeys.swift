internal import FleetModel

/// The keys of a quorum group in a fleet's `groups`.
enum QuorumGroupKeys {
  static let schema: ObjectSchema = .init("a quorum group", keys: [service, voters, leader])

  static let service: Key<Name> = .init(
    "service", type: Grammar.name, isRequired: true, summary: "Service that forms the group.",
    example: "store")

  static let voters: ListKey<Name> = .init(
    "voters", of: Grammar.name, minimum: 1, isRequired: true,
    summary: "Voting nodes, the initial members of the cluster.", example: "[node01, node02, node03]")

  static let leader: Key<Name> = .init(
    "leader", type: Grammar.name, summary: "Node that joining members ask.",
    defaultDescription: "the first voter", example: "node02")
}
