internal import CommandLineKit

/// The verbs with which an operator looks into running nodes.
extension ToolTable {
  static let logs = CommandSpec(
    "logs", summary: "show the journals of running nodes, merged by time",
    discussion: """
      Shows what the services wrote and what systemd wrote about them, each line with the time in UTC and the node's \
      name. Changes nothing. A node that does not answer is named while the others go on; the exit status is then 3. \
      With one fleet, its name can be left out.
      """,
    operands: [
      OperandSpec(
        "SERVICE", .optional,
        help: "service name, or a unit with its suffix; default: all services of each node"),
      OperandSpec(
        "NODE", .any, help: "node name, or a fleet name for all its nodes; default: the only fleet"),
    ],
    options: [
      OptionSpec("follow", short: "f", help: "keep running, and show new entries"),
      OptionSpec(
        "lines", short: "n", .one("N"),
        help: "show the last N entries of each node, or `all`; default: 100, and all with --since"),
      OptionSpec(
        "since", .one("TIME"),
        help: "show entries of the last 10min or 2h, or from a time in UTC on, such as '2026-01-31 12:00'"),
      OptionSpec("show-secrets", help: "show the node's secrets too, which otherwise become [secret]"),
    ] + history.options,
    examples: [
      .init("imagegen logs -f", "follow all services on all nodes of the only fleet"),
      .init("imagegen logs etcd node01 node02 --since 10min", "show what etcd wrote on two nodes"),
      .init("imagegen logs ssh.service --fleet etcd -n 5", "show the last entries of a unit of the system"),
    ])

  static let ssh = CommandSpec(
    "ssh", summary: "open a shell on a running node, or run a command there",
    discussion: """
      Logs in as the node's `access.user`, with its port, its jump host and the pinned host key. Standard input and \
      output are passed on. The exit status is that of the command or the shell; before the login it is one of imagegen's \
      own, and 255 if the connection is lost.
      """,
    usage: "NODE [-- COMMAND...]",
    operands: [
      OperandSpec("NODE", .one, help: "node name, or FLEET/NODE"),
      OperandSpec(
        "COMMAND", .any, passesOn: .all,
        help: "a program and its arguments, or a quoted shell command"),
    ],
    examples: [
      .init("imagegen ssh etcd/node01", "open a shell"),
      .init(
        "imagegen ssh etcd/node01 -- systemctl is-active etcd", "run a program, and exit with its status"),
    ])

  static let exec = CommandSpec(
    "exec", summary: "run a command as a service, on one running node",
    discussion: """
      The command gets the user, the variables, the secrets and the working directory of the service as it is deployed, \
      and runs outside of its sandbox. It has a terminal if you have one, and your standard input. The exit status is \
      that of the command; before its start it is one of imagegen's own.
      """,
    usage: "SERVICE [NODE] -- COMMAND...",
    operands: [
      OperandSpec("SERVICE", .one, help: "service name, or SERVICE@INSTANCE; default: its first instance"),
      OperandSpec(
        "NODE", .optional,
        help: "node name, FLEET/NODE or a fleet's name; default: the first node with the service"),
      OperandSpec(
        "COMMAND", .any, passesOn: .all,
        help: "a program and its arguments, or a quoted shell command"),
    ],
    examples: [
      .init("imagegen exec etcd etcd/node01 -- bash", "open a shell as the service"),
      .init("imagegen exec etcd etcd -- env", "show its variables on the first node of the fleet etcd"),
    ])

  static let run = CommandSpec(
    "run", summary: "run a task of a service, or a command, on running nodes",
    discussion: """
      Services declare tasks for what only they can do, such as adding a user. Connects as deploy does, with the \
      pinned host key, and passes standard input and output on; Ctrl-C ends the task. Several nodes run it all at \
      once, without regard for a quorum, and each line has its node's name. Exits with 1 if the task fails on a \
      node, and with 3 if a node does not answer.
      """,
    usage: "NODE TASK [-- ARGUMENT...] | NODE... -c SCRIPT",
    operands: [
      OperandSpec(
        "NODE", .optional,
        help:
          "node name, FLEET/NODE or a fleet's name, or several with commas; needed without --fleet and --all"),
      OperandSpec("TASK", .any, passesOn: .all, help: "task name or SERVICE.TASK, then its arguments"),
    ],
    options: [
      OptionSpec("command", short: "c", .one("SCRIPT"), help: "run this shell command as root instead")
    ]
      + history.options,
    examples: [
      .init("imagegen run etcd/node01 members", "run the task members"),
      .init("imagegen run etcd -c 'df -h /'", "show the free space of all nodes of a fleet"),
    ])
}
