internal import CommandLineKit

/// The verbs for running nodes.
extension ToolTable {
  static let status = CommandSpec(
    "status", summary: "show what the nodes of a fleet run, and what needs attention",
    discussion: """
      Asks all nodes over SSH at the same time and changes nothing. Shows the release of each node, who deployed it, files that were \
      changed on it, services that are not ready, and certificates that end soon. Exits with 1 if something needs \
      attention, and with 3 if a node does not answer.
      """,
    operands: [fleetOperand],
    examples: [
      .init("imagegen status etcd", "show all nodes of the fleet etcd"),
      .init("imagegen status etcd --format json", "print the same for a program"),
    ])

  static let deploy = CommandSpec(
    "deploy", summary: "install releases on running nodes, without losing a quorum",
    discussion: """
      Builds the nodes and prints which ones would change, in which order and why. At a terminal it then asks, and \
      --yes answers; the only fleet's name can be left out, except with --yes, --remove and --install. It copies \
      and checks all releases first, then updates them in steps. Of each service that restarts, one node goes first and \
      alone, then a third at a time; of a quorum group one voter at a time, and only while the others are ready. \
      A node whose new release does not work, or that can no longer be reached, goes back by itself. Only --install wipes disks.
      """,
    usage: "[NODE... | --all]",
    operands: [
      OperandSpec(
        "NODE", .any,
        help:
          "node name, or a fleet's for all its nodes; use FLEET/NODE if two fleets have a node of that name")
    ],
    options: [
      OptionSpec("all", short: "a", help: "all nodes of all fleets"),
      OptionSpec("yes", short: "y", help: "carry out the plan without a question"),
      OptionSpec("dry-run", help: "only show what would happen, without a question"),
      OptionSpec("canary", .one("NODE"), help: "update this node first"),
      OptionSpec(
        "at-once", .one("N|P%"),
        help:
          "most nodes of one service that restart together; default: rollout.at-once of the fleet, or a third"
      ),
      OptionSpec("without", .many("NODE"), help: "leave out this node, for example because it is down"),
      OptionSpec(
        "interrupt", .many("GROUP"), help: "allow this quorum group to lose its majority during the update"),
      OptionSpec(
        "together", .many("GROUP"),
        help: "update all voters of this group in one step, for changes that old and new nodes cannot share"),
      OptionSpec("skip", .many("RULE"), help: "waive a rule of the nodes, such as ND041"),
      OptionSpec(
        "pin", .many("NODE=FINGERPRINT"),
        help: "trust this SSH host key, after you have compared the fingerprint"),
      OptionSpec("offline", help: "plan without asking the nodes, from what was built last"),
      OptionSpec(
        "allow-failed", .many("UNIT"), help: "keep a release under which this unit fails or keeps restarting"),
      OptionSpec(
        "secrets-only", help: "keep the releases, and send the secrets and certificates that exist now"),
      OptionSpec(
        "upgrade",
        help: "keep the releases, upgrade the packages node by node, and restart what runs old ones"),
      OptionSpec(
        "restart", .many("SERVICE"), help: "keep the releases, and restart this service node by node"),
      OptionSpec(
        "reboot", .choice(["never", "needed", "always"]), standard: "never",
        help:
          "reboot the nodes, in the same order; needed: those with a new kernel, /run/reboot-required or an inhibited switch"
      ),
      OptionSpec(
        "confirm-within", .one("TIME"),
        help:
          "time for a node to become ready before it goes back; default: the longest start timeout plus 30s, at least 2min"
      ),
      OptionSpec(
        "remove", .one("NODE"), help: "only remove this node from its clusters, to retire or replace it"),
      OptionSpec("allow-downgrade", help: "install the release although the nodes have run a later one"),
      OptionSpec("variation", .one("NAME"), help: "in a lab: the release of a drill", isHidden: true),
      OptionSpec("resume", help: "continue the last rollout"),
      OptionSpec("rollback", help: "take back what the last rollout changed, whoever ran it"),
    ] + SecretOptions.options + InstallCommand.options,
    examples: [
      .init("imagegen deploy etcd", "show what an update of the fleet would do; at a terminal, ask"),
      .init("imagegen deploy etcd --yes --canary node03", "do it, node03 first"),
      .init("imagegen deploy etcd --rollback --yes", "return to the releases before"),
    ])
}
