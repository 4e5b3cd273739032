internal import CommandLineKit

/// The verbs for what the nodes remember.
extension ToolTable {
  private static let fleetOption = OptionSpec("fleet", .one("FLEET"), help: "all nodes of this fleet")

  static let history = CommandSpec(
    "history", summary: "show who deployed which version and commit, when, and with what result",
    discussion: """
      Asks the nodes over SSH and changes nothing. Also lists the releases that they keep for a rollback. Needs \
      neither a build nor the key of the secret store. Exits with 3 if a node does not answer.
      """,
    operands: [
      OperandSpec("NODE", .any, help: "node name, or a fleet's for all its nodes; default: the only fleet")
    ],
    options: [fleetOption] + deploy.options.filter { $0.long == "all" },
    examples: [
      .init("imagegen history etcd", "show the rollouts of the fleet etcd, the latest first"),
      .init("imagegen history etcd/node01 --format json", "print those of one node for a program"),
    ])

  static let rollback = CommandSpec(
    "rollback", summary: "return running nodes to one of their last three releases",
    discussion: """
      Prints which nodes would return to which version, by default the one before the newest that runs. At a terminal it \
      then asks, and --yes answers. It goes back in the steps of a rollout. It builds nothing, and works from any checkout that the nodes trust. \
      Data and secrets do not go back. With one fleet, its name can be left out, except with --yes.
      """,
    usage: "[NODE...] [VERSION]",
    operands: [
      OperandSpec(
        "NODE", .any,
        help:
          "node name, or a fleet's for all its nodes; then a version such as 0.2.0, or with `flake` a commit")
    ],
    options: [fleetOption] + deploy.options.filter { rollbackOptions.contains($0.long) },
    examples: [
      .init("imagegen rollback etcd", "show what going back one release would do"),
      .init("imagegen rollback etcd 0.2.0 --yes", "return to version 0.2.0"),
    ])

  private static let rollbackOptions = [
    "all", "yes", "dry-run", "canary", "at-once", "without", "interrupt", "together", "skip", "pin", "reboot",
    "confirm-within", "allow-failed",
  ]
}
