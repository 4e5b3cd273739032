internal import FleetModel

/// The keys of a fleet's `rollout`.
enum RolloutKeys {
  static let schema: ObjectSchema = .init("a rollout", keys: [atOnce, after])

  static let atOnce: Key<AtOnce> = .init(
    "at-once", type: nodeCount,
    summary: """
      Most nodes of one service that restart together, after the first has gone alone. `--at-once` \
      overrides it.
      """,
    defaultDescription: "a third of the service's nodes", example: "25%")

  static let after: Field = .init(
    "after", type: .either(.scalar(Grammar.text), .list(.scalar(Grammar.text.asArgument), minimum: 1)),
    summary: """
      Program that gets the result of each rollout and rollback as JSON, on the operator's machine: a path \
      relative to this file, or that and its arguments.
      """,
    example: "./notify")

  private static let nodeCount: ParsedGrammar<AtOnce> = ScalarType(
    AtOnce.expected, pattern: "^([1-9][0-9]*|([1-9][0-9]?|100)%)$"
  ) {
    AtOnce($0) != nil
  }.parsed(by: AtOnce.init)
}
