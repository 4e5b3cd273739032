internal import FleetModel

/// The keys at the top of `nodes/NAME.yaml`. Roles and the fleet's `defaults` take the same `settings`.
enum NodeKeys {
  static let schema: ObjectSchema = .init("a node", keys: [node, roles] + settings)

  /// What a node must have once all its profiles are merged. Overrides are merged into services instead.
  static let composedSchema: ObjectSchema = .init(
    "a node", keys: settings.filter { $0.name != override.name })

  /// The keys that the fleet's `defaults`, roles and nodes have in common.
  static let settings: [any KeyDeclaration] = [
    services, mode, hostname, configuration, mac, interface, addresses, links, networkd, firewall, hostID,
    clusterRole,
    target, outputs, access, disk, machine, netboot, power, sysctl, kernel, packages, replacesPackages,
    mirrors, timeZone, secretsDirectory, firstBoot, initialPeers, parameters, override, nix, facter,
  ]

  static let node: Key<Name> = .init(
    "node", type: Grammar.name, isRequired: true, summary: "Name of the node; must match the file name.",
    example: "node01")

  static let roles: ListKey<Name> = .init(
    "roles", of: Grammar.name, acceptsListOperators: false,
    summary: "Roles, in order. Later roles override earlier ones.", example: "[control-plane]")

  static let services: ListKey<Name> = .init(
    "services", of: Grammar.name, needsExplicitReplacement: true, summary: "Services that run on the node.",
    effect: .outputs([.units, .nixos]), example: "[store, web]")

  static let mode: DefaultedKey<ClusterMode> = .init(
    "mode", type: Grammar.cases(),
    summary: "Whether the node bootstraps the cluster or joins an existing one.", default: "join",
    origin: "node.mode", example: "bootstrap")

  static let hostname: Key<DomainName> = .init(
    "hostname", type: Grammar.hostLabel, summary: "Host name, if it differs from the node name.",
    defaultDescription: "the node name", example: "web01")

  static let configuration: Key<String> = .init(
    "configuration", type: attributeName,
    summary: "Name in `nixosConfigurations`, if it differs from the node name.",
    defaultDescription: "the node name", effect: .ownFlake, example: "Web_01")

  static let mac: Key<MACAddress> = .init(
    "mac", type: Grammar.mac, summary: "MAC address, for a node with one network interface.",
    effect: .interfaces(isFact: true), example: "\"52:54:00:00:01:01\"")

  static let interface: Key<String> = .init(
    "interface", type: LinkKeys.interfaceName,
    summary: """
      Name of the node's one network interface, in place of `mac`. Not with the output `netboot`. Without either, \
      a NixOS node can take `dhcp` or `slaac` on all wired cards.
      """,
    effect: .interfaces(isFact: false), example: "enp1s0")

  static let addresses: Field = .init(
    "addresses", type: LinkKeys.addresses.type,
    summary: """
      Addresses by network, for a node with one network interface. Beside `links`, only those of networks \
      with `managed: false`.
      """,
    example: "{lan: 192.168.100.11}")

  static let links: Field = .init(
    "links", type: .map(key: Grammar.name, value: .variants(LinkKeys.variants)),
    summary: "Network interfaces, bonds, VLANs and bridges, for a node with more than one interface.",
    example: "{lan: {mac: \"52:54:00:00:01:01\", addresses: {lan: 192.168.100.11}}}")

  static let networkd: DefaultedKey<Bool> = .init(
    "networkd", type: Grammar.boolean,
    summary: """
      Whether to write systemd-networkd files for the interfaces on a host without NixOS. The host must \
      run systemd-networkd and nothing else that configures them.
      """,
    default: "false", origin: "node.networkd", effect: .networkd, example: "true")

  static let firewall: Key<FirewallMode> = .init(
    "firewall", type: firewallMode,
    summary: """
      Whether a firewall closes the services' ports to everyone but those in `from`. On a host without \
      NixOS it is an nftables table of its own, and only `closed` also closes the other ports. With `false`, you accept \
      that nothing enforces `from`. On NixOS, `modules` leaves the firewall to your own modules.
      """,
    defaultDescription: "`true` on NixOS, else `false`", effect: .outputs([.files, .nixos]), example: "true")

  static let hostID: Key<String> = .init(
    "host-id", type: Grammar.hostID, summary: "networking.hostId.",
    defaultDescription: "derived from the fleet's and the node's name",
    effect: .nixos(instead: "remove it, or write /etc/hostid on the node"), example: "0a0b0c0d")

  static let clusterRole: Key<String> = .init(
    "cluster-role", type: Grammar.choice(clusterRoles), summary: "Value of node_role in cluster-config.json.",
    defaultDescription: "the first role of that name, else `\(defaultClusterRole)`", effect: .clusterRole,
    example: "worker")

  static let target: Field = .init(
    "target", type: .object(TargetKeys.schema), summary: "The operating system.",
    example: "{nixos: \"25.11\"}")

  static let outputs: ListKey<Output> = .init(
    "outputs", of: Grammar.cases(), summary: "Outputs to write for the node.",
    default: .described(Output.defaultsDescription), example: "[units, files, report]")

  static let access: Field = .init(
    "access", type: .object(AccessKeys.schema), summary: "How operators log in.",
    example:
      "{user: root, authorized-keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example]}"
  )

  static let disk: Field = .init(
    "disk", type: .either(.scalar(Grammar.relativePath), .variants([DiskKeys.schema, DiskoFileKeys.schema])),
    summary: "Disk layout, or a disko file of your own. Omit it if imagegen must not partition the disk.",
    effect: .partitioning,
    example:
      "{layout: lvm, device: /dev/disk/by-id/virtio-node01, size: 100GiB, volumes: {root: 80GiB, data: rest}}"
  )

  static let machine: Field = .init(
    "machine", type: .object(MachineKeys.schema), summary: "Memory, processors and kind of the machine.",
    example: "{memory: 8GiB, processors: 4}")

  static let netboot: Field = .init(
    "netboot", type: .object(NetbootKeys.schema),
    summary: "How the boot server identifies the node, and what it boots.", effect: .netboot,
    example: "{serial: CZ1234567A}")

  static let power: Field = .init(
    "power", type: .object(PowerKeys.schema),
    summary: """
      The BMC that switches the machine. With an `address`, it needs `protocol`, `user` and `secret`.
      """,
    effect: .command("power"), example: "{protocol: redfish, address: 10.0.9.11, user: admin, secret: bmc}")

  static let sysctl: Field = .init(
    "sysctl", type: .map(key: sysctlKey, value: .scalar(SysctlValue.grammar)),
    summary: """
      sysctl settings; `true` and `false` mean 1 and 0. On Debian and Ubuntu, one that is removed gets the \
      value back that it had before.
      """,
    effect: .outputs([.nixos, .files]), example: "{vm.swappiness: 10}")

  static let kernel: Field = .init(
    "kernel", type: .object(KernelKeys.schema), summary: "Kernel modules and arguments.",
    example: "{modules: [br_netfilter], arguments: [console=ttyS0]}")

  static let packages: ListKey<String> = .init(
    "packages", of: Grammar.package, needsExplicitReplacement: true,
    summary: "Packages to install. With apt they stay when they leave the list.",
    effect: .withApt(
      otherwise: .installation(
        isInBootImage: false, instead: "install them with the node's package manager")),
    example: "[htop, curl]")

  static let replacesPackages: ListKey<String> = .init(
    "replaces-packages", of: Grammar.package,
    summary: """
      Installed packages that apt may remove where one of `packages` conflicts with them. They do not come \
      back.
      """,
    effect: .apt(instead: "remove it"), example: "[systemd-timesyncd]")

  static let mirrors: Field = .init(
    "mirrors", type: .object(MirrorKeys.schema),
    summary: "Where a Debian that imagegen installs gets its packages.", effect: .installedDebian,
    example: "{main: \"http://mirror.my.example/debian\"}")

  static let timeZone: Key<String> = .init(
    "time-zone", type: timeZoneName, summary: "Time zone, as `timedatectl list-timezones` names it.",
    defaultDescription: "`UTC` on NixOS, else that of the host", effect: .outputs([.bundle, .nixos]),
    example: "Europe/Berlin")

  static let secretsDirectory: Key<TargetPath> = .init(
    "secrets-directory", type: Grammar.directoryPath, summary: "Default directory for delivered secrets.",
    defaultDescription: "`\(nixosSecretsDirectory)` on NixOS, else `\(otherSecretsDirectory)`",
    example: "/etc/mycloud/secrets")

  static let firstBoot: Field = .init(
    "first-boot", type: .object(FirstBootKeys.schema), summary: "First-boot steps.",
    example: "{cluster-health-timeout: 10min}")

  static let initialPeers: Field = .init(
    "initial-peers", type: .map(key: Grammar.name, value: .list(.scalar(Grammar.name), minimum: 1)),
    summary: "Initial members by group, instead of its voters. Must be the same on every node.",
    default: .described("the group's voters"), example: "{store: [node01, node02, node03]}")

  static let parameters: Field = .init(
    "parameters", type: .map(key: Grammar.name, value: .map(key: Grammar.name, value: .scalar(Grammar.text))),
    summary: "Parameter values, by service.", example: "{store: {replicas: 3}}")

  static let override: Field = .init(
    "override", type: .map(key: Grammar.name, value: .object(ServiceKeys.partial)),
    summary: "Overrides for services, by service.", example: "{store: {start: {timeout: 5min}}}")

  static let nix: Field = .init(
    "nix", type: .additive(Grammar.relativePath),
    summary: """
      Your own NixOS modules. They are copied unchanged, with the files that they refer to by relative \
      path. `nix-` removes one that the fleet or a role adds.
      """,
    effect: .nixos(instead: "remove it"), example: "[nix/postgresql.nix, nix/node01.nix]")

  static let facter: Key<String> = .init(
    "facter", type: Grammar.relativePath,
    summary: "nixos-facter report of this machine. Provides its drivers and is used to check the disks.",
    effect: .nixos(instead: "remove it"), example: "facter/node01.json")

  /// The values of `cluster-role`.
  static let clusterRoles: [String] = ["control-plane", "worker", defaultClusterRole]

  /// The default of `cluster-role` if no role of the node is named after one of its values.
  static let defaultClusterRole: String = "all-in-one"

  /// The default of `secrets-directory` on NixOS.
  static let nixosSecretsDirectory: String = "/etc/nixos/secrets"

  /// The default of `secrets-directory` on other systems.
  static let otherSecretsDirectory: String = "/etc/imagegen/secrets"

  private static let firewallMode: ParsedGrammar<FirewallMode> = ScalarType(
    "true, false, closed or modules", .boolean, aliases: Grammar.booleanSpellings
  ) { FirewallMode(rawValue: $0) != nil }
  .withAlternative(words: [FirewallMode.closed.rawValue, FirewallMode.modules.rawValue])
  .parsed(by: FirewallMode.init(rawValue:))

  private static let timeZoneName: ScalarType = .init(
    "a time zone such as Europe/Berlin or UTC", pattern: "^[A-Z][A-Za-z0-9_+-]*(/[A-Z][A-Za-z0-9_+-]*)*$"
  ) { text in
    text.utf8.count <= 64
      && text.split(separator: "/", omittingEmptySubsequences: false).allSatisfy { part in
        part.first?.isUppercase == true
          && part.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "_+-".contains($0)) }
      }
  }

  /// Nix has no way to write a quotation mark in the attribute path of a flake.
  private static let attributeName: ScalarType = .init("an attribute name without quotation marks") {
    !$0.isEmpty && !$0.contains("\"") && Grammar.text.accepts($0)
  }

  private static let sysctlKey: ScalarType = .init(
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
}
