internal import FleetModel

/// Roles, nodes, and the settings that the fleet, roles and nodes compose.
enum NodeSchema {
  static let node = ObjectSchema(
    "a node",
    [
      Field(
        "node", .scalar(Grammar.name), required: true, "Name of the node; must match the file name.",
        example: "node01"),
      Field(
        "roles", .list(.scalar(Grammar.name), minimum: 0), added: false,
        "Roles, in order. Later roles override earlier ones.", example: "[control-plane]"),
    ] + settings)

  /// What a node must be made of once everything is composed. Overrides are put over services instead.
  static let composed = ObjectSchema("a node", settings.filter { $0.name != "override" })

  static let role = ObjectSchema(
    "a role",
    [
      Field(
        "role", .scalar(Grammar.name), required: true, "Name of the role; must match the file name.",
        example: "control-plane")
    ]
      + settings)

  static let settings: [Field] = [
    Field(
      "services", .list(.scalar(Grammar.name), minimum: 0), needsExplicitReplacement: true,
      "Services that run on the node.",
      effect: .outputs([.units, .nixos]), example: "[store, web]"),
    Field(
      "mode", .scalar(Grammar.choice(ClusterMode.self)),
      "Whether the node bootstraps the cluster or joins an existing one.", default: .value("join"),
      example: "bootstrap"),
    Field(
      "hostname", .scalar(Grammar.hostLabel), "Host name, if it differs from the node name.",
      default: .described("the node name"), example: "web01"),
    Field(
      "configuration", .scalar(configuration),
      "Name in `nixosConfigurations`, if it differs from the node name.",
      default: .described("the node name"), effect: .ownFlake, example: "Web_01"),
    Field(
      "mac", .scalar(Grammar.mac), "MAC address, for a node with one network interface.",
      effect: .interfaces(isFact: true), example: "\"52:54:00:00:01:01\""),
    Field(
      "addresses", addresses,
      "Addresses by network, for a node with one network interface. Beside `links`, only those of networks with `managed: false`.",
      example: "{lan: 192.168.100.11}"),
    Field(
      "links", .map(key: Grammar.name, value: .variants(links)),
      "Network interfaces, bonds, VLANs and bridges, for a node with more than one interface.",
      example: "{lan: {mac: \"52:54:00:00:01:01\", addresses: {lan: 192.168.100.11}}}"),
    Field(
      "networkd", .scalar(Grammar.boolean),
      """
      Whether to write systemd-networkd files for the interfaces on a host without NixOS. The host must run \
      systemd-networkd and nothing else that configures them.
      """, default: .value("false"), effect: .networkd, example: "true"),
    Field(
      "firewall", .scalar(Grammar.boolean),
      """
      Whether a firewall closes the services' ports to everyone but those in `from`. On a host without NixOS it is an \
      nftables table of its own, and other ports stay as they are. With `false`, you accept that nothing enforces `from`.
      """, default: .described("`true` on NixOS, else `false`"), effect: .outputs([.files, .nixos]),
      example: "true"),
    Field(
      "host-id", .scalar(Grammar.hostID), "networking.hostId.",
      default: .described("derived from the fleet's and the node's name"),
      effect: .nixos(instead: "remove it, or write /etc/hostid on the node"), example: "0a0b0c0d"),
    Field(
      "cluster-role", .scalar(Grammar.choice(["control-plane", "worker", "all-in-one"])),
      "Value of node_role in cluster-config.json.",
      default: .described("the first role of that name, else `all-in-one`"), effect: .clusterRole,
      example: "worker"),
    Field("target", .object(target), "The operating system.", example: "{nixos: \"25.11\"}"),
    Field(
      "outputs", .list(.scalar(Grammar.choice(Output.self)), minimum: 0), "Outputs to write for the node.",
      default: .described(Output.defaultsDescription),
      example: "[units, files, report]"),
    Field(
      "access", .object(access), "How operators log in.",
      example:
        "{user: root, authorized-keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example]}"
    ),
    Field(
      "disk", .either(.scalar(Grammar.relativePath), .variants([DiskSchema.disk, DiskSchema.ownFile])),
      "Disk layout, or a disko file of your own. Omit it if imagegen must not partition the disk.",
      effect: .partitioning,
      example:
        "{layout: lvm, device: /dev/disk/by-id/virtio-node01, size: 100GiB, volumes: {root: 80GiB, data: rest}}"
    ),
    Field(
      "machine", .object(machine), "Memory, processors and kind of the machine.",
      example: "{memory: 8GiB, processors: 4}"),
    Field(
      "netboot", .object(netboot),
      "How the boot server identifies the node, and what it boots.", effect: .netboot,
      example: "{serial: CZ1234567A}"),
    Field(
      "power", .object(power),
      "The BMC that switches the machine. With an `address`, it needs `protocol`, `user` and `secret`.",
      effect: .command("power"), example: "{protocol: redfish, address: 10.0.9.11, user: admin, secret: bmc}"),
    Field(
      "sysctl", .map(key: sysctlKey, value: .scalar(SysctlValue.grammar)),
      "sysctl settings; `true` and `false` mean 1 and 0. On Debian and Ubuntu, one that is removed gets the value back that it had before.",
      effect: .outputs([.nixos, .files]), example: "{vm.swappiness: 10}"),
    Field(
      "kernel", .object(kernel), "Kernel modules and arguments.",
      example: "{modules: [br_netfilter], arguments: [console=ttyS0]}"),
    Field(
      "packages", .list(.scalar(package), minimum: 0), needsExplicitReplacement: true,
      "Packages to install. With apt they stay when they leave the list.",
      effect: .withApt(
        otherwise: .installation(
          isInBootImage: false, instead: "install them with the node's package manager")),
      example: "[htop, curl]"),
    replacedPackages,
    Field(
      "mirrors", .object(MirrorKeys.schema), "Where a Debian that imagegen installs gets its packages.",
      effect: .installedDebian, example: "{main: \"http://mirror.my.example/debian\"}"),
    Field(
      "secrets-directory", .scalar(Grammar.directoryPath),
      "Default directory for delivered secrets.",
      default: .described("`/etc/nixos/secrets` on NixOS, else `/etc/imagegen/secrets`"),
      example: "/etc/mycloud/secrets"),
    Field("first-boot", .object(firstBoot), "First-boot steps.", example: "{cluster-health-timeout: 10min}"),
    Field(
      "initial-peers", .map(key: Grammar.name, value: .list(.scalar(Grammar.name), minimum: 1)),
      "Initial members by group, instead of its voters. Must be the same on every node.",
      default: .described("the group's voters"), example: "{store: [node01, node02, node03]}"),
    Field(
      "parameters", .map(key: Grammar.name, value: .map(key: Grammar.name, value: .scalar(Grammar.text))),
      "Parameter values, by service.", example: "{store: {replicas: 3}}"),
    Field(
      "override", .map(key: Grammar.name, value: .object(ServiceKeys.partial)),
      "Overrides for services, by service.", example: "{store: {start: {timeout: 5min}}}"),
    Field(
      "nix", .additive(Grammar.relativePath),
      """
      Your own NixOS modules. They are copied unchanged, with the files that they refer to by relative path. `nix-` \
      removes one that the fleet or a role adds.
      """, effect: .nixos(instead: "remove it"), example: "[nix/postgresql.nix, nix/node01.nix]"),
    Field(
      "facter", .scalar(Grammar.relativePath),
      "nixos-facter report of this machine. Provides its drivers and is used to check the disks.",
      effect: .nixos(instead: "remove it"), example: "facter/node01.json"),
  ]

  /// The first address in a network is the one by which peers know the node.
  private static let addresses = SchemaType.map(
    key: Grammar.name,
    value: .either(.scalar(Grammar.nodeAddress), .list(.scalar(Grammar.nodeAddress), minimum: 1)))

  private static let linkCommon = [
    Field(
      "addresses", addresses,
      """
      Addresses, by network: an address, `dhcp` or `slaac`, or a list of them. Peers use the first address of the \
      list.
      """, example: "{lan: [192.168.100.11, 192.168.100.12], six: slaac}"),
    Field(
      "mtu", .scalar(Grammar.integer(576...9216, "an MTU from 576 to 9216")),
      "MTU in bytes.", default: .described("the MTU of its network"), effect: .interfaces(isFact: false),
      example: "9000"),
  ]

  static let links = [
    ObjectSchema(
      "a network interface",
      [
        Field(
          "mac", .scalar(Grammar.mac), required: true, "MAC address.", effect: .interfaces(isFact: true),
          example: "\"52:54:00:00:01:01\"")
      ]
        + linkCommon),
    ObjectSchema(
      "a bond",
      [
        Field(
          "bond", .list(.scalar(Grammar.mac), minimum: 1), required: true,
          "MAC addresses of the bonded interfaces.", effect: .interfaces(isFact: false),
          example: "[\"52:54:00:00:01:01\", \"52:54:00:00:01:02\"]"
        ),
        Field(
          "mode",
          .scalar(
            Grammar.choice([
              "balance-rr", "active-backup", "balance-xor", "broadcast", "802.3ad", "balance-tlb",
              "balance-alb",
            ])), "Bonding mode, Mode= in systemd.netdev(5).", default: .described("`active-backup`"),
          effect: .interfaces(isFact: false), example: "802.3ad"),
      ] + linkCommon),
    ObjectSchema(
      "a VLAN",
      [
        Field(
          "vlan", .scalar(Grammar.integer(1...4094, "a VLAN ID from 1 to 4094")), required: true,
          "VLAN ID.", effect: .interfaces(isFact: false), example: "20"),
        Field("on", .scalar(Grammar.name), required: true, "Parent link.", example: "lan"),
      ] + linkCommon),
    ObjectSchema(
      "a bridge",
      [
        Field(
          "bridge", .list(.scalar(Grammar.name), minimum: 0), required: true,
          "Links that the bridge connects. They have no addresses of their own.",
          effect: .interfaces(isFact: false), example: "[lan]")
      ] + linkCommon),
  ]

  static let kernel = ObjectSchema(
    "the kernel",
    [
      Field(
        "modules", .list(.scalar(kernelModule), minimum: 0), "Modules to load at boot.",
        effect: .boot(
          instead: "after a change, run `systemctl restart systemd-modules-load` on the node, or reboot it"),
        example: "[br_netfilter]"),
      Field(
        "boot-modules", .list(.scalar(kernelModule), minimum: 0),
        "Modules that the initrd needs to find the disks. Those of disk controllers in `modules` are added.",
        effect: .installation(isInBootImage: true, instead: "add them to the node's initrd yourself"),
        example: "[megaraid_sas]"),
      Field(
        "arguments", .list(.scalar(kernelWord.asArgument), minimum: 0), "Kernel command line arguments.",
        effect: .installation(isInBootImage: true, instead: "set them in the node's boot loader"),
        example: "[console=ttyS0]"),
    ])

  /// Nix has no way to write a quotation mark in the attribute path of a flake.
  private static let configuration = ScalarType("an attribute name without quotation marks") {
    !$0.isEmpty && !$0.contains("\"") && Grammar.text.accepts($0)
  }

  private static let sysctlKey = ScalarType(
    "a sysctl key such as net.core.somaxconn", pattern: "^[a-z0-9_]+(\\.[A-Za-z0-9_-]+)+$"
  ) { text in
    let parts = text.split(separator: ".", omittingEmptySubsequences: false)
    let isPart = { (part: Substring, capitals: Bool) in
      !part.isEmpty
        && part.utf8.allSatisfy {
          (97...122).contains($0) || (48...57).contains($0) || $0 == 95
            || (capitals && ((65...90).contains($0) || $0 == 45))
        }
    }
    return parts.count > 1 && text.utf8.count <= 255 && isPart(parts[0], false)
      && parts.dropFirst().allSatisfy { isPart($0, true) }
  }

  private static let kernelModule = ScalarType(
    "a kernel module such as br_netfilter", pattern: "^[A-Za-z0-9_-]+$", isUnique: true
  ) { text in Grammar.fileName.accepts(text) && !text.contains(".") && !text.contains("+") }

  /// An attribute of nixpkgs, or a package of a distribution.
  static let replacedPackages: Field = Field(
    "replaces-packages", .list(.scalar(package), minimum: 0),
    "Installed packages that apt may remove where one of `packages` conflicts with them. They do not come back.",
    effect: .apt(instead: "remove it"),
    example: "[systemd-timesyncd]")

  static let package = ScalarType(
    "a package such as curl or python3Packages.requests", pattern: "^[A-Za-z0-9_][A-Za-z0-9_.+-]*$",
    isUnique: true
  ) { text in
    Grammar.fileName.accepts(text) && text.utf8.first != 43 && text.utf8.first != 45
      && text.split(separator: ".", omittingEmptySubsequences: false).allSatisfy { !$0.isEmpty }
  }

  private static let kernelWord = ScalarType("a kernel command line argument", pattern: "^[^ \"#]+$") {
    text in
    !text.isEmpty && text.utf8.count <= 256
      && text.utf8.allSatisfy { (33...126).contains($0) && $0 != 34 && $0 != 35 }
  }
}
