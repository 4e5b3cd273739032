internal import CommandLineKit
internal import Labs

/// The verbs of the lab.
extension ToolTable {
  static let lab: CommandSpec = CommandSpec(
    "lab", summary: "test a fleet on this machine",
    discussion: """
      A lab has a bare Debian for each node, with its own systemd, sshd and apt, at the addresses of the profiles. It has \
      its own keys and secrets, and its network is isolated. Put any other command after `lab` to run it against the \
      lab's hosts. They share this machine's kernel, so disks, modules and boot loaders cannot be tried.
      """,
    subcommands: [
      labUp, labDrill, labExec, labForward,
      forHosts("off", summary: "cut the power of hosts", example: "see what the fleet does without web2"),
      forHosts("on", summary: "turn hosts on", example: "start web2 again, and wait for its sshd"),
      forHosts("cut", summary: "cut the network cable of hosts", example: "leave web2 running, but alone"),
      forHosts("mend", summary: "reconnect the network cable of hosts", example: "connect web2 again"),
      labDown, labWire,
    ], takesCommands: true,
    examples: [
      .init("imagegen lab up", "start a host for each node"),
      .init("imagegen lab deploy", "deploy to them"),
      .init("imagegen lab down", "stop the lab, and delete it"),
    ])

  private static let labUp: CommandSpec = CommandSpec(
    "up", summary: "start a host for each node, with keys and secrets of the lab's own",
    discussion: """
      Needs no root. The first run makes each system with mmdebstrap and keeps it in ~/.cache/imagegen. In a lab that is \
      up, it adds what is missing, turns the hosts on and reconnects their cables.
      """,
    operands: [
      OperandSpec("NODE", .any, help: "node name, or a fleet name for all its nodes; default: the only fleet")
    ],
    options: [
      OptionSpec("from", .one("REV"), help: "deploy this commit first, so that the next deploy is an update"),
      OptionSpec(
        "latency", .one("TIME"),
        help: "round trip between you and the hosts, such as 50ms; 0ms removes the delay"),
      OptionSpec(
        "package", .many("NAME"), help: "fetch this package too, so that the hosts' apt can install it"),
      OptionSpec(
        "preinstall", .many("NAME"),
        help: "let new hosts start with this package, as your provider's image does"),
      OptionSpec("mirror", .one("URL"), help: "mirror of the distribution, or file of apt sources"),
    ],
    examples: [
      .init("imagegen lab up", "start a host for each node of the only fleet"),
      .init(
        "imagegen lab up --from v1.2 --latency 50ms",
        "begin with the release that runs today, over a slow link"),
    ])

  private static let labDrill: CommandSpec = CommandSpec(
    "drill", summary: "check that the fleet survives updates, crashes, power cuts and bad releases",
    discussion: """
      Runs each drill, prints a line for it, and leaves the hosts with the release of the profiles. Exits with 1 if a \
      drill fails. The drill `sandbox` runs only if you name it. In a copy of the lab, it finds the exceptions with which \
      each failing service starts, and prints them as YAML.
      """,
    operands: [
      OperandSpec(
        "DRILL", .any, choices: Drill.allCases.map(\.rawValue), help: "default: all of these but sandbox")
    ],
    examples: [
      .init("imagegen lab drill", "run the default drills"),
      .init("imagegen lab drill crash power", "run two of them"),
      .init("imagegen lab drill sandbox", "find out why a service does not start in its sandbox"),
    ])

  private static let labExec: CommandSpec = CommandSpec(
    "exec", summary: "run a program in the lab's network, on a host or as a service",
    discussion: """
      The nodes' names resolve, and ssh has the lab's key. With a service before `--`, this is `imagegen exec` for the \
      lab's hosts. Exits with the program's status.
      """,
    usage: "[--on NODE | SERVICE [NODE]] -- COMMAND...",
    operands: [OperandSpec("COMMAND", .oneOrMore, passesOn: .rest, help: "a program and its arguments")],
    options: [
      OptionSpec("on", .one("NODE"), help: "run a program of this host as root, also without its network")
    ],
    examples: [
      .init("imagegen lab exec -- curl web1:8000", "ask a service with this machine's curl"),
      .init("imagegen lab exec shop -- bash", "open a shell as the service shop"),
      .init("imagegen lab exec --on web1 -- journalctl -b", "read the journal of a host whose cable is cut"),
    ])

  private static let labForward: CommandSpec = CommandSpec(
    "forward", summary: "let this machine's programs, such as a browser, reach a port of a host",
    discussion:
      "Listens on 127.0.0.1 until you press Ctrl-C. To the host's firewall, connections come from a client.",
    operands: [
      OperandSpec("PORT", .one, help: "TCP port on this machine"),
      OperandSpec("NODE:PORT", .one, help: "host and TCP port in the lab"),
    ],
    examples: [.init("imagegen lab forward 8000 web1:8000", "show web1's service at http://localhost:8000")])

  private static let labDown: CommandSpec = CommandSpec(
    "down", summary: "stop the lab, and delete its hosts, results and secrets",
    operands: [OperandSpec("NODE", .any, help: "delete only this host; `lab up` makes a new one")],
    examples: [.init("imagegen lab down", "leave nothing but the cache")])

  /// What `--latency` runs in the lab.
  private static let labWire: CommandSpec = CommandSpec(
    "wire", summary: "delay the packets of a lab",
    operands: [OperandSpec("MILLISECONDS", .one, help: "the delay")],
    isHidden: true, examples: [.init("imagegen lab wire 50", "delay each by 50 ms")])

  private static func forHosts(_ verb: String, summary: String, example: String) -> CommandSpec {
    CommandSpec(
      verb, summary: summary, operands: [OperandSpec("NODE", .oneOrMore, help: "node name")],
      examples: [.init("imagegen lab \(verb) web2", example)])
  }
}
