internal import CommandLineKit

/// The verbs for what the nodes remember.
extension ToolTable {
  static let history = CommandSpec(
    "history", summary: "show who deployed which version and commit, when, and with what result",
    discussion: """
      Asks the nodes over SSH and changes nothing. Also lists the releases that they keep for a rollback. Needs \
      neither a build nor the key of the secret store. Exits with 3 if a node does not answer.
      """,
    operands: [
      OperandSpec("NODE", .any, help: "node name, or a fleet name for all its nodes; default: the only fleet")
    ],
    options: [.fleet, .allNodes],
    examples: [
      .init("imagegen history etcd", "show the rollouts of the fleet etcd, the latest first"),
      .init("imagegen history etcd/node01 --format json", "print those of one node for a program"),
    ])
}
