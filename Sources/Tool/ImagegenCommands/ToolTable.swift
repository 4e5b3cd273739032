internal import Building
internal import CommandLineKit
internal import Diagnostics
internal import FleetModel
internal import Host

/// The one table of verbs: parsing, help, completions and the manual page all come from it.
enum ToolTable {
  static let version = ToolVersion.number

  static let tool: ToolSpec = {
    let formats: [String] = Command.all.flatMap(\.formats).reduce(into: []) {
      if !$0.contains($1) { $0.append($1) }
    }
    var tool: ToolSpec = ToolSpec(
      name: "imagegen", version: version,
      summary: "turns a short YAML profile into everything a Linux server needs to boot and run",
      commands: Command.all.map(\.spec), common: CommonOptions.all.specs(formats: formats),
      exitStatus: [
        .init(0, "success; no findings at error level"),
        .init(1, "invalid input, or findings at error level"),
        .init(2, "invalid command line"),
        .init(3, "environment error: I/O failure, missing program, no space left"),
      ])
    tool.introduction = """
      It builds nodes, publishes them for PXE boot, installs Debian or NixOS (with nixos-anywhere), \
      deploys updates and lints systemd units.
      """
    tool.mainCommands = [
      "init", "check", "build", "publish", "install", "deploy", "status", "secrets", "lint", "explain",
    ]
    tool.suggestedCommands = [
      "validate": "check", "plan": "deploy --dry-run", "apply": "deploy", "version": "--version",
    ]
    tool.showsEverything = HostEnvironment.value("IMAGEGEN_HELP") == "all"
    if !tool.showsEverything { tool.summarisedCommon = CommonOptions.all.specs(formats: []) }
    return tool
  }()

  private static let nodes = OperandSpec(
    "NODE", .any,
    help:
      "node name, or a fleet name for all its nodes; use FLEET/NODE if two fleets have a node of that name")

  static let fleetOperand = OperandSpec(
    "FLEET", .optional, help: "the fleet's name or directory; default: the only fleet")

  static let signatures = OptionSpec(
    "signatures", .one("DIR"),
    help: "verify the bundle signatures of DIR, a build of the same release by others, and add them")

  static let bringUp = CommandSpec(
    "bringup", summary: "show the order in which to start a fleet's nodes so that none blocks on another",
    discussion: """
      Simulates the start of all nodes together: which services wait for which, which groups reach a \
      majority, and how long it takes by the estimates in the profiles. Exits with 1 if a service would \
      never become ready. Starts nothing.
      """,
    operands: [
      OperandSpec("FLEET|NODE", .optional, help: "the fleet, or one of its nodes; default: the only fleet")
    ],
    options: [
      OptionSpec(
        "only", .many("NODE"), help: "start only these nodes, and show what works and what does not"),
      OptionSpec("runbook", help: "print the fleet's runbook, with the commands for each step"),
    ],
    examples: [
      .init("imagegen bringup plasmacloud", "show the start order and what serves after each step"),
      .init("imagegen bringup unibus --only magnus", "show why a lone node never answers its health check"),
      .init("imagegen bringup unibus --runbook > RUNBOOK.md", "write every command, with this fleet's names"),
    ])

  static let initialize = CommandSpec(
    "init", summary: "create profiles for a new fleet, your app or your flake",
    discussion: """
      Without --app, --domain, --backup, --vm and --flake, writes three nodes with a small program to DIR (default: profiles/starter). With --app, \
      inspects the hosts, pins the host keys that your known_hosts has and asks about the others; the hosts \
      stay unchanged. Refuses a directory that is not empty.
      """,
    operands: [
      OperandSpec("DIR", .optional, help: "directory for the new fleet"),
      OperandSpec(
        "USER@HOST", .any,
        help: "with --app: a server, with :PORT if ssh needs one; default: one node for the lab"),
    ],
    options: [
      OptionSpec(
        "app", .one("PATH"),
        help:
          "write a fleet that runs this program, this Dockerfile, this Cargo, Go, Python or Node project or these pages; to profiles/NAME, after its directory, if DIR is left out"
      ),
      OptionSpec(
        "port", .one("N"),
        help: "with --app or --domain: port on which the program answers HTTP; a new app gets it as $PORT"),
      OptionSpec(
        "command", .one("COMMAND"),
        help: "with --app DIRECTORY: shell command that starts the app there, on the node"),
      OptionSpec(
        "build", .one("COMMAND"),
        help: "with --app PATH: shell command that builds this program or directory of pages, on your machine"
      ),
      OptionSpec(
        "secret", .many("VARIABLE"),
        help: "with --app: variable whose value you give to `imagegen secrets set`"),
      OptionSpec(
        "domain", .one("NAME"),
        help:
          "write a service that serves the app over HTTPS under this name, with Caddy; without --app, into the fleet in DIR or the only one"
      ),
      OptionSpec(
        "backup",
        help:
          "write a service that saves and restores the nodes' data with restic; without --app or --nixos, into the fleet in DIR or the only one"
      ),
      OptionSpec(
        "nixos",
        help: "write NixOS machines with disk layouts, which need your SSH key; default: Debian hosts"),
      OptionSpec(
        "vm", help: "write one Debian virtual machine for libvirt's default network, with your SSH key"),
      OptionSpec(
        "flake", .one("PATH"),
        help:
          "write a node for each of this flake's nixosConfigurations; to profiles/machines if DIR is left out or is a repository"
      ),
    ],
    examples: [
      .init(
        "imagegen init --app ./server.py --port 8000 --secret API_TOKEN root@192.0.2.11",
        "run your app on a server"),
      .init(
        "imagegen init --app . --port 8000", "write a fleet for the project here, with a node for the lab"),
      .init("imagegen init profiles/shop --domain shop.example.org", "add HTTPS to the fleet shop"),
      .init("imagegen init profiles/shop --backup", "add a nightly backup to the fleet shop"),
      .init("imagegen init profiles/mycluster", "create a fleet called mycluster"),
      .init("imagegen init profiles/web --vm", "create a virtual machine, ready for `imagegen image`"),
      .init("imagegen init --nixos profiles/mycluster", "create one whose machines run NixOS"),
      .init("imagegen init profiles/prod --flake .", "list the machines of your own flake, to deploy them"),
    ])

  static let list = CommandSpec(
    "list", summary: "list the fleets and their nodes, with addresses and roles",
    operands: [nodes],
    examples: [
      .init("imagegen list", "list everything in profiles/"),
      .init("imagegen list --format json plasmacloud", "print one fleet's nodes for a program"),
    ])

  private static let failOn: OptionSpec = .init(
    "fail-on", .choice(FailureLevel.allCases.map(\.rawValue)), standard: "error",
    help: "exit with 1 if a finding has this severity or higher; cycle means errors and ordering cycles")

  private static let withPackage: OptionSpec = .init(
    "with", .many("PACKAGE"),
    help: "add the units of a package of Debian 12, such as cloud-init; PACKAGE/13 takes Debian 13's")

  static let check = CommandSpec(
    "check", summary: "validate profiles without writing anything",
    discussion:
      "Checks all nodes of all fleets unless NODE is given. Some errors hide others, so run it again after you have fixed them.",
    operands: [nodes],
    options: [
      OptionSpec("explain", .one("NODE"), help: "show which profile line each value of a node comes from"),
      failOn,
    ],
    examples: [
      .init("imagegen check", "check everything in profiles/"),
      .init("imagegen check --explain node01", "list every value of node01 with its source line"),
      .init("imagegen check --format json", "print findings as JSON"),
    ])

  static let build = CommandSpec(
    "build", summary: "build nodes and write the results to out/FLEET",
    discussion: """
      Replaces the fleet's directory in one step after everything is written: if a build fails or is killed, \
      the previous results stay untouched. Refuses a directory with files that no build wrote. Never creates \
      secrets; manifest.json lists the ones that are missing. With one fleet, its name can be left out.
      """,
    usage: "[NODE... | --all]", operands: [nodes],
    options: [
      OptionSpec("all", short: "a", help: "build all nodes of all fleets"), signatures,
      .rebuild,
      OptionSpec(
        "extra-files",
        help:
          "write the secrets of an encrypted secret store to extra-files/ and disk-keys/, for nixos-anywhere"),
    ] + BuildCommand.bootImageOptions,
    examples: [
      .init("imagegen build node01", "build one node"),
      .init("imagegen build node01 --boot-image", "also make its netboot directory ready for any web server"),
      .init("imagegen build --all --jobs 4", "build everything, four nodes at once"),
      .init(
        "imagegen build unibus/homer --out /srv/build",
        "build one node of a named fleet into another directory"),
    ])

  static let diff = CommandSpec(
    "diff", summary: "show what build would change and the effect on each node",
    discussion: """
      Compares what build would write with out/, or with another tree. Each changed file has a class, from \
      least to most disruptive: content, reload, restart, port, reboot, wipe. Exits with 1 if a change is of the \
      --fail-on class or a more disruptive one.
      """,
    operands: [nodes],
    options: [
      OptionSpec("against", .one("DIR"), help: "compare with this tree instead of out/"), signatures,
      OptionSpec(
        "fail-on", .choice(ChangeLimit.words),
        help: "exit with 1 if a change is of this class or a more disruptive one"),
    ],
    examples: [
      .init("imagegen diff node01", "show what building node01 would change"),
      .init("imagegen diff --fail-on wipe node01", "fail if a disk would be wiped"),
    ])

  static let lint = CommandSpec(
    "lint", summary: "find mistakes in systemd units",
    discussion: """
      Lints unit files, directories with all units below them, a whole system (--root), a package's files \
      (--package), the profiles and generated units of fleets (--all, --node), or a PXE directory. \
      An error is what systemd rejects, a warning does not do what it says, and a note is advice. Reports only \
      on the files you name, but also reads the files they refer to. Reads settings from the nearest \
      .imagegen.yaml, from the directory of PATH up to the repository root.
      """,
    operands: [
      OperandSpec("PATH", .any, help: "a unit file, a directory of units, or - for a unit on standard input")
    ],
    options: [
      OptionSpec("all", short: "a", help: "check the profiles and lint the generated units of all nodes"),
      OptionSpec(
        "node", .many("NODE"), help: "lint the units generated for this node; for a fleet, the same as --all"),
      OptionSpec(
        "within", .one("DIR"), help: "analyse all of DIR, but report and fix only what involves PATH"),
      OptionSpec("pre-commit", help: "with --within, skip each PATH that a lint of DIR would not read"),
      OptionSpec("root", .one("DIR"), help: "lint the whole system in DIR"),
      OptionSpec("package", .one("DIR"), help: "lint a package's staging directory"),
      OptionSpec("name", .one("UNIT"), help: "lint the file or standard input under this name"),
      OptionSpec("select", .many("CODE"), help: "run only these rules or rule families, such as GR,SY001"),
      OptionSpec("ignore", .many("CODE"), help: "skip these rules or rule families"),
      failOn,
      OptionSpec("fix", help: "apply the safe fixes; leaves the rest of each file untouched"),
      OptionSpec("diff", help: "print what --fix would write, for patch -p1 or git apply; writes nothing"),
      OptionSpec(
        "baseline", .one("FILE"), help: "hide findings listed in FILE; report entries that are fixed"),
      OptionSpec("write-baseline", help: "write all current findings to the baseline and report none"),
      OptionSpec(
        "security", help: "show each service's exposure score and the settings that would lower it most"),
      OptionSpec(
        "systemd-version", .one("N"), help: "systemd version that the units target; default: 252"),
      OptionSpec("closed", help: "do not assume any unit that is not read here"),
      OptionSpec(
        "user", help: "the units are for the service manager of a user; default: in directories systemd/user"),
    ],
    examples: [
      .init("imagegen lint --all", "lint all fleets, as a CI job does"),
      .init("imagegen lint out/plasmacloud/node01/units", "lint a directory of units"),
      .init("imagegen lint --node node01 --format sarif", "lint a node's units for a code scanner"),
      .init("imagegen lint --diff units", "show what --fix would change"),
      .init(
        "imagegen lint --baseline known.json --write-baseline units", "record the current findings as known"),
      .init(
        "imagegen lint --security units/a.service",
        "list the settings that would lower a service's exposure most"),
    ])

  static let explain = CommandSpec(
    "explain", summary: "explain a rule or a key of profiles",
    discussion: """
      For a rule: what it finds, why it matters and what to write instead. For a key: where it is allowed, its \
      values, its default and an example. A key that is allowed in several places lists them.
      """,
    operands: [
      OperandSpec(
        "CODE|KEY", .any,
        help: "rule code as shown in a finding, rule name, key such as disk.layout, or `references`")
    ],
    options: [OptionSpec("list", help: "list all rules, or those of a family such as GR")],
    examples: [
      .init("imagegen explain FL031", "show why two nodes cannot share an address"),
      .init("imagegen explain disk.layout", "list the disk layouts"),
      .init("imagegen explain --list GR", "list the rules for dependencies between units"),
    ])

  static let graph = CommandSpec(
    "graph", summary: "draw the unit graph of a node, a directory or a root file system",
    discussion: """
      Draws units in start order, with the dependencies that the unit files declare. --format dot (the same \
      as text) is for Graphviz, mermaid for Markdown, json for programs, svg for browsers. Hides units that \
      systemd ships unless they are part of an ordering cycle, but keeps the order that leads through them.
      """,
    operands: [
      OperandSpec("NODE|PATH", .optional, help: "a node, a unit or a directory of units")
    ],
    options: [
      OptionSpec("root", .one("DIR"), help: "draw the units of this root file system"), withPackage,
      OptionSpec("closed", help: "do not assume any unit that is not read here"),
      OptionSpec(
        "user", help: "the units are for the service manager of a user; default: in directories systemd/user"),
      OptionSpec("focus", .one("UNIT"), help: "draw only this unit and its neighbours"),
      OptionSpec("depth", .one("N"), standard: "1", help: "distance from the --focus unit, in dependencies"),
      OptionSpec("stock", help: "include units that systemd ships"),
      OptionSpec("implied", help: "include default and implicit dependencies"),
      OptionSpec(
        "layout", .choice(["own", "graphviz"]), standard: "own",
        help: "layout engine for SVG; Graphviz output depends on its version"),
    ],
    examples: [
      .init("imagegen graph --format svg node01 > node01.svg", "draw node01's units"),
      .init("imagegen graph --format mermaid node01", "draw them for a Markdown page"),
      .init(
        "imagegen graph --root / --focus dbus.service --depth 2",
        "print dbus.service and its surroundings for Graphviz"),
    ])

  static let simulate = CommandSpec(
    "simulate", summary: "simulate how systemd would boot a node or a directory of units",
    discussion: """
      Shows which units start, when each is ready and which ones determine how long the boot takes. Start \
      times come from the profiles or from --estimates; services without one count as 1 s. --fail, --matrix, \
      --stop, --compare and --recorded answer other questions about the same boot. Exits with 1 if systemd \
      would refuse to start anything, or if a recorded boot contradicts the simulation.
      """,
    operands: [OperandSpec("NODE|PATH", .optional, help: "a node, a unit or a directory of units")],
    options: [
      OptionSpec("root", .one("DIR"), help: "boot the units of this root file system"), withPackage,
      OptionSpec("target", .one("UNIT"), standard: "multi-user.target", help: "unit to start"),
      OptionSpec(
        "mode", .choice(["auto", "isolate", "replace"]), standard: "auto",
        help: "job mode; auto isolates targets that allow it, as a boot does"),
      OptionSpec("closed", help: "do not assume any unit that is not read here"),
      OptionSpec(
        "user", help: "the units are for the service manager of a user; default: in directories systemd/user"),
      OptionSpec(
        "systemd-version", .one("N"), help: "systemd version to simulate; default: the node's, or 252"),
      OptionSpec(
        "estimates", .one("FILE"),
        help: "file with start times: lines of UNIT TIME, or the output of systemctl show"
      ),
      OptionSpec("fail", .one("UNIT"), help: "show which units stop, restart or never start if UNIT fails"),
      OptionSpec("matrix", help: "show the effect of each unit's failure on all others"),
      OptionSpec("stop", help: "show the order in which units stop at shutdown"),
      OptionSpec(
        "compare", .one("OTHER"), help: "compare with the boot of another node, directory or unit"),
      OptionSpec(
        "recorded", .one("FILE"), help: "compare with a recorded boot: the output of systemctl show '*'"),
    ] + netboot,
    examples: [
      .init("imagegen simulate node01", "show when each unit of node01 is ready and what delays it"),
      .init("imagegen simulate --fail flaredb node01", "show what node01 loses if FlareDB fails"),
      .init("imagegen simulate --matrix node01", "show the same for every unit"),
      .init("imagegen simulate --compare node02 node01", "compare the boots of two nodes"),
      .init("imagegen simulate --format svg node01 > boot.svg", "draw node01's boot"),
      .init(
        "imagegen simulate --netboot --from /srv/pxe --nodes 50 node01",
        "estimate 50 such nodes booting from the network at once"),
    ])

  static let pin = CommandSpec(
    "pin", summary: "lock a fleet's flake inputs and container images at their latest versions",
    discussion: """
      Runs `nix flake lock`, so Nix must be installed and reach the inputs. The lock is flake.lock beside fleet.yaml: \
      keep it in git. Inputs with `github` also get their rev, nar-hash and last-modified in fleet.yaml. The digests of \
      the images that services name in `container.from` go to images.lock; skopeo, podman or docker looks them up, and a \
      fleet of such services without NixOS needs no Nix.
      """,
    operands: [fleetOperand],
    options: [
      OptionSpec(
        "input", .many("NAME"), help: "update only this input, or the image of this service"),
      OptionSpec("missing", help: "lock only new and changed inputs; keep the others as they are"),
    ],
    examples: [
      .init("imagegen pin plasmacloud", "update nixpkgs, disko and all other inputs"),
      .init("imagegen pin plasmacloud --input nixpkgs", "update nixpkgs alone"),
      .init("imagegen pin plasmacloud --missing", "lock an input that you have added"),
    ])

  static let schema = CommandSpec(
    "schema", summary: "print the JSON Schema of profiles",
    examples: [
      .init("imagegen schema > profiles/imagegen.schema.json", "let editors validate and complete profiles")
    ]
  )

  static let completions = CommandSpec(
    "completions", summary: "print completions for a shell",
    operands: [
      OperandSpec("SHELL", .one, choices: CompletionShell.allCases.map(\.rawValue), help: "bash, zsh or fish")
    ],
    examples: [
      .init("imagegen completions bash > /etc/bash_completion.d/imagegen", "install completions for bash")
    ])

  static let man = CommandSpec(
    "man", summary: "print the manual page",
    examples: [.init("imagegen man | man -l -", "read it")])
}
