internal import CommandLineKit

/// The verbs for running nodes.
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

  private static let runningNodes: OperandSpec = OperandSpec(
    "NODE", .any,
    help:
      "node name, or a fleet name for all its nodes; use FLEET/NODE if two fleets have a node of that name")

  static let deploy = CommandSpec(
    RolloutJob.release.verb, summary: "install releases on running nodes, without losing a quorum",
    discussion: """
      Builds the nodes and prints which ones would change, in which order and why, with the warnings of check. At a \
      terminal it then asks for confirmation, which --yes skips; the only fleet's name can be left out, except with --yes. It copies \
      and checks all releases first, then updates them in steps. Of each service that restarts, one node goes first and \
      alone, then a third at a time; of a quorum group one voter at a time, and only while the others are ready. \
      A node whose new release does not work, or that can no longer be reached, rolls back automatically.
      """,
    usage: "[NODE... | --all]", operands: [runningNodes], options: RolloutOptions.ofDeploy,
    examples: [
      .init("imagegen deploy etcd", "show what an update of the fleet would do; at a terminal, ask"),
      .init("imagegen deploy etcd --yes --canary node03", "do it, node03 first"),
      .init("imagegen deploy etcd --secrets-only --yes", "send renewed certificates, and keep the releases"),
    ])

  static let install: CommandSpec = CommandSpec(
    RolloutJob.install.verb, summary: "wipe disks and install NixOS (with nixos-anywhere) or Debian",
    discussion: """
      Installs NixOS with nixos-anywhere on a machine that waits in an installer, and Debian over any running Linux. A \
      Debian node that waits in its installer gets its disk passphrases. Compares each machine with its profile and \
      lists the disks. At a terminal it then asks for confirmation, which --yes skips. A machine that is not armed is wiped only if --wipe \
      names its disks.

      With --from, it boots the machines from that boot server through their BMCs, checks their hardware, arms and monitors \
      them, and deploys. It skips installed machines, so the same command resumes after a failure.
      """,
    operands: [OperandSpec("NODE", .oneOrMore, help: runningNodes.help)],
    options: RolloutOptions.of(.install) + RackCommand.options,
    examples: [
      .init(
        "imagegen install web1",
        "compare the machine with the profile, and print the command that replaces its system"),
      .init("imagegen install node01 --kexec kexec.tar.gz", "install NixOS on an armed machine"),
      .init(
        "imagegen install rack --from pxe1:/srv/pxe",
        "power on, install and deploy all new machines of a fleet"),
    ])

  static let upgrade: CommandSpec = CommandSpec(
    RolloutJob.upgrade.verb, summary: "upgrade the packages of running nodes, without losing a quorum",
    discussion: """
      Keeps the releases, upgrades the packages with apt in the steps of a rollout, and restarts the services that run \
      old ones. An upgrade is not rolled back. Shows its plan; at a terminal it then asks for confirmation, which --yes skips.
      """,
    usage: "[NODE... | --all]", operands: [runningNodes],
    options: [RolloutOptions.all, RolloutOptions.fleet] + RolloutOptions.of(.upgrade),
    examples: [
      .init(
        "imagegen upgrade shop --reboot needed --yes", "upgrade all nodes, and reboot those with a new kernel"
      )
    ])

  static let restart: CommandSpec = CommandSpec(
    RolloutJob.restart.verb, summary: "restart a service on running nodes, without losing a quorum",
    discussion: """
      Keeps the releases, and restarts the service in the steps of a rollout. Shows its plan; at a terminal it then \
      asks for confirmation, which --yes skips. The only fleet's name can be left out, except with --yes.
      """,
    operands: [OperandSpec("SERVICE", .one, help: "service name, or several with commas"), runningNodes],
    options: [RolloutOptions.all, RolloutOptions.fleet] + RolloutOptions.of(.restart),
    examples: [
      .init("imagegen restart nginx", "show the steps for the only fleet, and ask"),
      .init("imagegen restart nginx,app web1 --yes", "restart two services on one node"),
    ])

  static let remove: CommandSpec = CommandSpec(
    RolloutJob.remove.verb, summary: "remove a node from its clusters, and uninstall its release",
    discussion: """
      Runs each cluster's remove-member task on another voter. Then it stops the node's services, and takes its releases, \
      secrets, logins and firewall off the host. The host's former files return; data, accounts and packages stay. \
      Refuses if a group would lose its majority, or if the node has a secret that the secret store lacks. Shows its plan; at a \
      terminal it then asks for confirmation, which --yes skips.
      """,
    operands: [OperandSpec("NODE", .one, help: "node name, or FLEET/NODE")],
    options: RolloutOptions.of(.remove),
    examples: [.init("imagegen remove etcd/node02", "show how node02 would leave, and ask")])

  static let eject: CommandSpec = CommandSpec(
    RolloutJob.eject.verb, summary: "uninstall imagegen from hosts, and leave their services running",
    discussion: """
      Turns the release of each node into plain files at the same paths, and deletes the releases and imagegen-install. \
      Services, timers, the firewall, logins and secrets stay. A service whose program comes with other files restarts \
      once, on one node at a time. Shows its plan; at a terminal it then asks for confirmation, which --yes skips.
      """,
    operands: [OperandSpec("NODE", .oneOrMore, help: runningNodes.help)],
    options: RolloutOptions.of(.eject),
    examples: [.init("imagegen eject web1 web2", "show what would change on two hosts, and ask")])
}
