internal import CommandLineKit

/// The specification of `status`.
extension ToolTable {
  static let status = CommandSpec(
    "status", summary: "show what the nodes of a fleet run, and what needs attention",
    discussion: """
      Asks all nodes over SSH at the same time and changes nothing. Shows the release of each node, who deployed it, files that were \
      changed on it, services that are not ready, and certificates that expire soon. Exits with 1 for an error, with \
      --fail-on warning also for a warning, and with 3 if a node does not answer.
      """,
    operands: [OperandSpec("FLEET|NODE", .optional, help: "a fleet, or one node; default: the only fleet")],
    options: [
      OptionSpec(
        "fail-on", .choice(["warning", "error"]), standard: "error",
        help: "lowest severity that exits with 1; a certificate that expires within 30 days is a warning")
    ],
    examples: [
      .init("imagegen status etcd --fail-on warning", "for a scheduled job: fail while there is still time"),
      .init("imagegen status etcd", "show all nodes of the fleet etcd"),
      .init("imagegen status node01", "show one node, and the groups in which it votes"),
      .init("imagegen status etcd --format json", "print the same for a program"),
    ])
}
