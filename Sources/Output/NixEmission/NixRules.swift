public import Diagnostics

/// Every rule of NixOS output, in order of code.
public enum NixRules {
  /// The catalogue.
  public static let all: [Rule] = [
    .nulInText, .noAuthorizedKey, .noDisk, .unpinnedInput, .unknownInput, .programWithoutSource,
    .badPackageName, .packageConflict, .packageWithoutPayload, .reservedNodeName, .longInterfaceName,
    .unitNotForNixOS, .linkWithoutCard, .diskNotFound, .diskFoundSmaller, .otherMachine,
    .undeliveredSecrets, .installerMemory, .noOnNodeProgram, .otherFirmware, .noReportOption,
    .laterStateVersion,
    .pinOfOtherBranch, .ownFileSystem, .optionTwice, .systemDoesNotFit,
    .noDiskoDevices, .noRootFileSystem, .secretInMemory, .stateInMemory, .unknownOwnDisks,
    .programOutsideStore, .recordsInMemory,
    .shallowLock, .outdatedLock, .damagedLock, .idleFollows, .privateInput, .unsupportedRelease,
    .taskWithoutProgram, .noBootLoader, .scriptWithoutInterpreter, .networkLostAfterKexec,
    .firmwareLostAfterKexec, .fileBreaksSystem, .unreadFile, .unnamedNixpkgs,
  ]
}

extension Rule {
  static let nulInText = Rule(
    "NX001", "nul-in-nix-text",
    finds: "A value with a NUL character in a Nix file.",
    why: "Nix stops reading at the NUL character and silently ignores the rest of the file.",
    example: #"description: "a\0b""#, instead: #"description: "a b""#)

  static let noAuthorizedKey = Rule(
    "NX002", "no-authorized-key",
    finds: "A NixOS node without an authorised ssh key.",
    why: """
      Passwords are disabled and accounts come only from the profile, so no user could ever log in. NixOS \
      refuses to build such a system.
      """,
    example: "access: {authorized-keys: []}",
    instead: "access: {authorized-keys: [ssh-ed25519 AAAA… operator]}")

  static let noDisk = Rule(
    "NX003", "nixos-without-disk",
    finds: "A NixOS node with neither a disk layout nor a module of your own that sets its file systems.",
    why: "Without one, disko has no disk to partition and NixOS has no root file system.",
    example: "target: {nixos: \"25.11\"}",
    instead: """
      target: {nixos: "25.11"}
      disk: {layout: lvm, device: /dev/disk/by-id/virtio-node01, size: 100GiB, volumes: {root: rest}}
      """)

  static let unpinnedInput = Rule(
    "NX004", "unpinned-input", .note,
    finds: "A flake input that neither flake.lock nor fleet.yaml pins.",
    why:
      "Nix resolves the input again in every run, so two nodes installed on different days get different systems.",
    example: "inputs: {nixpkgs: {url: \"github:NixOS/nixpkgs/nixos-26.11\"}}",
    instead: "the same, with the flake.lock that `imagegen pin FLEET` writes",
    ignoreWhen: "You want the newest revision at every installation.")

  static let unknownInput = Rule(
    "NX005", "unknown-input",
    finds: "A flake input that is used but not declared in fleet.yaml.",
    why: "Evaluation fails on the missing attribute, on the day of the installation.",
    example: "program: {server: {nix: plasmacloud#server}}",
    instead: "inputs: {plasmacloud: {github: OWNER/REPOSITORY}}  # in fleet.yaml")

  static let programWithoutSource = Rule(
    "NX006", "program-without-nix-source", .warning,
    finds: "A program on a NixOS node without a flake attribute.",
    why: "The unit looks for it in /run/current-system/sw/bin, and fails with status 203/EXEC.",
    example: "program: {server: {path: /opt/x/server}}",
    instead: "program: {server: {nix: self#server, payload: server, sha256: …}}",
    ignoreWhen: "`packages` or a module of your own installs it.")

  static let badPackageName = Rule(
    "NX007", "bad-package-name",
    finds: """
      A package or executable name that Nix does not allow in a store path, or that the flake cannot use as \
      a file name.
      """,
    why: "Names in store paths consist of letters, digits and `+-._?=` and cannot start with a dot.",
    example: #"program: {server: {nix: "self#server", executable: .server}}"#,
    instead: #"program: {server: {nix: "self#server", executable: server}}"#)

  static let packageConflict = Rule(
    "NX008", "package-conflict",
    finds: "Two different payloads for the same executable of one package.",
    why: "A package contains one file per name, so some nodes would get the wrong one.",
    example: "two services with `nix: self#tools`, both with an executable `run`",
    instead: "`nix: self#tools-a` and `nix: self#tools-b`")

  static let packageWithoutPayload = Rule(
    "NX009", "package-without-payload",
    finds: "`nix: self#NAME` on a program without a payload.",
    why: "`self` contains only packages built from payloads, so evaluation fails on the missing package.",
    example: #"program: {server: {nix: "self#server"}}"#,
    instead: #"program: {server: {nix: "self#server", payload: server, sha256: …}}"#)

  static let reservedNodeName = Rule(
    "NX010", "reserved-flake-name",
    finds: "A node named netboot-installer, or like a module of another node: NODE-disks.",
    why: "The flake already has an output of that name, such as the installer that boots over PXE.",
    example: "node: netboot-installer", instead: "node: installer01")

  static let longInterfaceName = Rule(
    "NX011", "long-interface-name",
    finds: "A bond or VLAN with a name longer than 15 characters.",
    why: "Kernel interface names cannot be longer (IFNAMSIZ), and networkd refuses the file.",
    example: "links: {storage-replication: {vlan: 20, on: lan}}",
    instead: "links: {storage: {vlan: 20, on: lan}}")

  static let unitNotForNixOS = Rule(
    "NX012", "unit-not-for-nixos",
    finds: "A unit that cannot be expressed as a NixOS option.",
    why: "NixOS has separate lists for mounts, swaps and automounts, and no option for scopes.",
    example: "a unit data.mount", instead: "a volume of the disk layout, or your own Nix module")

  static let linkWithoutCard = Rule(
    "NX014", "link-without-card",
    finds: "A fixed address of a NixOS node that has neither `mac` nor `interface`.",
    why:
      "Only the generated configuration brings up interfaces on that node, so it would be unreachable.",
    example: "addresses: {lan: 192.168.100.11}",
    instead: "mac: \"52:54:00:00:01:01\"\naddresses: {lan: 192.168.100.11}")

  static let diskNotFound = Rule(
    "NX015", "disk-not-in-report",
    finds: "A disk in the profile that is missing from the machine's hardware report.",
    why: "The disk guard stops the installation, or the profile names another machine's disk.",
    example: "disk: {device: /dev/disk/by-id/nvme-other}\nfacter: facter/node01.json",
    instead: "disk: {device: /dev/disk/by-id/nvme-SAMSUNG_MZ_S64…}  # as the report names it")

  static let diskFoundSmaller = Rule(
    "NX016", "disk-not-as-planned",
    finds:
      "A disk that is smaller in the hardware report, or has a different serial number, than in the profile.",
    why: "The layout does not fit, or this is not the disk you want to wipe.",
    example: "disk: {size: 2TiB}  # the report: 960 GB", instead: "disk: {size: 894GiB}")

  static let otherMachine = Rule(
    "NX017", "report-of-other-machine",
    finds: "A hardware report from a machine with a different architecture.",
    why: "The report comes from another machine, and its drivers would not boot this one.",
    example: "target: {architecture: aarch64}\nfacter: facter/x86.json", instead: "facter: facter/node01.json"
  )

  static let otherFirmware = Rule(
    "NX021", "firmware-not-as-reported",
    finds: "A disk layout for UEFI on a machine that booted with BIOS, or the reverse.",
    why: "The disk would be wiped, and then the firmware would find nothing to boot.",
    example: "disk: {firmware: uefi}  # the report: UEFI is not supported", instead: "disk: {firmware: bios}")

  static let undeliveredSecrets = Rule(
    "NX018", "undelivered-secrets", .warning,
    finds: "A NixOS node with secrets but without the output `extra-files`.",
    why: """
      nixos-anywhere then delivers none of them: it wipes the disk, the system boots, and every unit with a \
      credential fails.
      """,
    example: "outputs: [nixos, netboot]", instead: "outputs: [nixos, netboot, extra-files]",
    ignoreWhen: "Something else delivers them before the units start, such as sops-nix in your own module."
  )

  static let installerMemory = Rule(
    "NX019", "too-little-memory-to-install", .warning,
    finds: "A QEMU machine for a NixOS node with less than 2 GiB of memory.",
    why: """
      The installer keeps its whole system in memory. With less, the kernel kills it before disko has \
      finished.
      """,
    example: "machine: {memory: 1GiB}", instead: "machine: {memory: 2GiB}",
    ignoreWhen: "You give the machine more memory for the installation.")

  static let noOnNodeProgram = Rule(
    "NX020", "no-on-node-program", .note,
    finds:
      "A fleet whose NixOS nodes have first-boot steps, built without the imagegen-install of their architecture next to imagegen.",
    why: "The flake packages this program for the nodes. Without it every step fails with status 203/EXEC.",
    example: "imagegen copied to another directory without imagegen-install",
    instead:
      "imagegen, imagegen-install and for aarch64 nodes imagegen-install-aarch64 in the same directory",
    ignoreWhen: "Your own Nix module installs the program.")

  static let noReportOption = Rule(
    "NX022", "nixos-without-facter",
    finds: "A hardware report with a release of NixOS before 25.11.",
    why: "These releases do not have the option hardware.facter, so evaluation fails.",
    example: "inputs: {nixpkgs: {github: NixOS/nixpkgs, ref: nixos-25.05}}  # and a node with facter",
    instead: "inputs: {nixpkgs: {github: NixOS/nixpkgs, ref: nixos-25.11}}")

  static let laterStateVersion = Rule(
    "NX023", "later-state-version", .warning,
    finds: "A state version later than the release of NixOS that the node gets.",
    why: """
      It says with which release the node was installed. With a wrong one, the next upgrade changes the format or \
      directory in which services expect their data.
      """,
    example: "target: {nixos: \"26.05\"}  # while nixpkgs follows nixos-25.11",
    instead: "target: {nixos: \"25.11\"}",
    ignoreWhen: "You are about to move nixpkgs to that release, and have installed no node yet.")

  static let pinOfOtherBranch = Rule(
    "NX024", "pin-of-other-branch", .warning,
    finds: "An input nixpkgs whose pinned commit is older than the release branch it follows.",
    why: "Nodes keep getting the pinned commit, so they stay on the earlier release.",
    example: """
      inputs: {nixpkgs: {github: NixOS/nixpkgs, ref: nixos-26.05, rev: …, nar-hash: …, last-modified: 1763000000}}
      # November 2025
      """,
    instead: """
      inputs: {nixpkgs: {github: NixOS/nixpkgs, ref: nixos-26.05, rev: …, nar-hash: …, last-modified: 1782000000}}
      """,
    ignoreWhen: "You will pin the new branch before the next deployment.")

  static let ownFileSystem = Rule(
    "NX025", "file-system-twice", .warning,
    finds: "A Nix module of your own that sets a file system of the disk layout again.",
    why:
      "NixOS refuses two devices for one mount point. Files that nixos-generate-config wrote have such lines.",
    example: "nix: hardware-configuration.nix  # with fileSystems.\"/\"",
    instead: "the same module without its fileSystems",
    ignoreWhen: "The line is inside a condition that does not apply to this node.")

  static let systemDoesNotFit = Rule(
    "NX027", "layout-unfit-for-system",
    finds:
      "A disk layout for BIOS on an ARM machine, without the partition for its firmware, or with less than 2GiB for the Nix store.",
    why: "The installation fails after it has wiped the disks.",
    example: "disk: {volumes: {root: 500MiB}}", instead: "disk: {volumes: {root: 20GiB}}",
    ignoreWhen: "The Nix store is on another disk.")
  static let optionTwice = Rule(
    "NX026", "option-set-twice",
    finds:
      "A Nix module of your own that sets an option to another value than the generated configuration needs.",
    why:
      "NixOS stops with `conflicting definition values` or an assertion, so the node can be neither installed nor updated.",
    example: "services.openssh.settings.PasswordAuthentication = true;  # in nix/web.nix",
    instead: "services.openssh.settings.PasswordAuthentication = lib.mkForce true;",
    ignoreWhen: "The line is inside a condition that does not apply to this node.")

  static let programOutsideStore = Rule(
    "NX035", "program-outside-nix-store", .warning,
    finds: "A command, task or health check of a NixOS node whose program is in /bin, /sbin or /usr.",
    why:
      "NixOS has only /bin/sh and /usr/bin/env there, so the command fails unless a module of your own adds the file.",
    example: "health: {live: {command: [/usr/bin/curl, localhost]}}",
    instead: "health: {live: {command: [/run/current-system/sw/bin/curl, localhost]}}")
}
