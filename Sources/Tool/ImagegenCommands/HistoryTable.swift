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
    options: [RolloutOptions.fleet, RolloutOptions.all],
    examples: [
      .init("imagegen history etcd", "show the rollouts of the fleet etcd, the latest first"),
      .init("imagegen history etcd/node01 --format json", "print those of one node for a program"),
    ])

  static let rollback = CommandSpec(
    RolloutJob.rollback.verb, summary: "return running nodes to one of their last three releases",
    discussion: """
      Prints which nodes would return to which version, by default the one before the newest that runs. At a terminal it \
      then asks for confirmation, which --yes skips. It rolls back in the steps of a rollout. It builds nothing, and works from any checkout that the nodes trust. \
      Data and secrets are not rolled back. With one fleet, its name can be left out, except with --yes.
      """,
    usage: "[NODE...] [VERSION]",
    operands: [
      OperandSpec(
        "NODE", .any,
        help:
          "node name, or a fleet name for all its nodes; then a version such as 0.2.0, or with `flake` a commit"
      )
    ],
    options: [
      OptionSpec(
        "last", help: "roll back what the last rollout changed, whoever ran it, also if it stopped halfway"),
      RolloutOptions.fleet, RolloutOptions.all,
    ] + RolloutOptions.of(.rollback),
    examples: [
      .init("imagegen rollback etcd", "show what rolling back one release would do"),
      .init("imagegen rollback etcd 0.2.0 --yes", "return to version 0.2.0"),
      .init("imagegen rollback etcd --last --yes", "roll back a rollout that failed on one of the nodes"),
    ])
}
