internal import CommandLineKit

/// The verbs for a boot server's root, once nodes are published in it.
extension ToolTable {
  static let bootRoot = OptionSpec(
    "to", .one("DIR"), help: "PXE directory, or [USER@]HOST:DIR for one on another host")
  private static let localRoot: OptionSpec = OptionSpec(
    "to", .one("DIR"), help: "PXE directory")

  private static let machines = OperandSpec("NODE", .any, help: "node name, FLEET/NODE, or a fleet's name")
  private static let allMachines = OptionSpec("all", short: "a", help: "all nodes of the boot server")

  static let boot = CommandSpec(
    "boot", summary: "decide what the machines of a boot server boot next",
    discussion:
      "Works on a PXE directory that `imagegen publish` has written. Each change is a new generation of it.",
    subcommands: [
      CommandSpec(
        "list", summary: "list generations, and machines with their state and last report", usage: "--to DIR",
        options: [bootRoot],
        examples: [.init("imagegen boot list --to /srv/pxe", "show the state of each machine")]),
      BootArmCommand.spec,
      CommandSpec(
        "disarm", summary: "cancel the pending installation of nodes",
        discussion: """
          A node then boots what it did before it was armed. An installed node that is named and is not armed boots \
          the image instead of its disk, until `boot installed`.
          """,
        usage: "NODE... | --all --to DIR",
        operands: [machines], options: [allMachines, bootRoot],
        examples: [.init("imagegen boot disarm --all --to /srv/pxe", "cancel all pending installations")]),
      CommandSpec(
        "installed", summary: "mark nodes as installed: they boot from disk",
        usage: "NODE... | --all --to DIR",
        operands: [machines], options: [allMachines, bootRoot],
        examples: [.init("imagegen boot installed node01 --to /srv/pxe", "let node01 boot from its disk")]),
      CommandSpec(
        "reports", summary: "mark nodes that reported their installation as installed", usage: "LOG --to DIR",
        operands: [OperandSpec("LOG", .one, help: "access log of the HTTP server")],
        options: [
          OptionSpec("follow", short: "f", help: "keep running, and read what is added to the log"),
          localRoot,
        ],
        examples: [
          .init(
            "imagegen boot reports /var/log/nginx/access.log --follow --to /srv/pxe",
            "do it as reports arrive")
        ]),
      CommandSpec(
        "retire", summary: "remove nodes from the boot server, and forget their history",
        usage: "NODE... --to DIR",
        operands: [OperandSpec("NODE", .oneOrMore, help: machines.help)], options: [bootRoot],
        examples: [.init("imagegen boot retire node03 --to /srv/pxe", "serve nothing to node03 any more")]),
      CommandSpec(
        "rollback",
        summary: "publish an earlier generation's content again; nodes keep their install state",
        discussion:
          "Without a generation, it undoes the last change of the images, even if that was a rollback.",
        usage: "[GENERATION] --to DIR",
        operands: [OperandSpec("GENERATION", .optional, help: "number from `boot list`")],
        options: [bootRoot],
        examples: [
          .init("imagegen boot rollback --to /srv/pxe", "roll back to the previous images"),
          .init("imagegen boot rollback 12 --to /srv/pxe", "roll back to those of generation 12"),
        ]),
      CommandSpec(
        "collect", summary: "delete files that no generation of the last ten, or of the last day, needs",
        usage: "--to DIR", options: [bootRoot],
        examples: [.init("imagegen boot collect --to /srv/pxe", "free the space of old generations")]),
      CommandSpec(
        "receive", summary: "answer commands that have --to HOST:DIR; ssh runs this on the boot server",
        usage: "--to DIR [--only publish] [--fleet FLEET]",
        options: [
          localRoot,
          OptionSpec(
            "only", .choice(["publish"]), help: "let the key list and publish, but change no machine's state"),
          OptionSpec("fleet", .one("FLEET"), help: "let the key change only this fleet"),
        ],
        examples: [
          .init("imagegen boot receive --to /srv/pxe --only publish", "the forced command of a key for CI")
        ]),
    ],
    examples: [
      .init("imagegen boot arm node01 --to /srv/pxe", "allow node01 to be installed"),
      .init("imagegen boot list --to /srv/pxe", "show the state of each machine"),
    ])
}
