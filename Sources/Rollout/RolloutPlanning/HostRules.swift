public import Diagnostics

/// What is said where a host is not as its records promise, or cannot tell.
public enum HostRules {
  /// An answer that cannot be read.
  public static let unreadable: Rule = Rule(
    "RO121", "node-unreadable",
    finds: "A node that answers, but cannot say which release it runs or what state that is in.",
    why: """
      Its services may be running. A rollout that took it for an empty machine would restart them together with those of \
      other nodes.
      """,
    example: "the active release is damaged: its manifest is missing or was changed",
    instead: "imagegen deploy shop --skip ND041  # installs the release again")

  /// An answer that cannot be true.
  public static let leaders: Rule = Rule(
    "RO122", "not-one-leader", .warning,
    finds: "A service whose `health.leader` holds on none of its nodes, or on several.",
    why: """
      Either the cluster is in trouble, or the check is wrong. A rollout may then restart the real leader first, and \
      cause one election after another.
      """,
    example: "health: {leader: {http: api, path: /health}}",
    instead: "health: {leader: {http: api, path: /primary}}")

  /// An upgrade that is not whole.
  public static let keptBack: Rule = Rule(
    "RO123", "package-not-upgraded", .warning,
    finds: "A package that an upgrade has left at its version, although there is or may be a newer one.",
    why: """
      The node lacks its fixes. apt keeps a package back if it is held, if its upgrade would remove another one, or if \
      Ubuntu has not phased it in for this machine yet.
      """,
    example: "apt-mark hold haproxy  # on the node", instead: "apt-mark unhold haproxy")

  public static let undeclaredListener: Rule = Rule(
    "RO204", "undeclared-port-open", .warning,
    finds: "A program that listens on a port which no service declares, on a node with `firewall: true`.",
    why:
      "That firewall closes only the declared ports, so everyone who reaches the node can connect to the others.",
    example: "firewall: true  # while Alertmanager also listens on port 9094", instead: "firewall: closed",
    ignoreWhen: "A firewall of your own closes the port.")

  /// A `sysctl` that does not hold.
  public static let lostSetting: Rule = Rule(
    "RO124", "kernel-setting-lost", .warning,
    finds:
      "A `sysctl` setting of the active release that the kernel does not have, or would not have after a boot.",
    why:
      "An operator, a program or a later file of the host has set another value, and services may depend on this one.",
    example: "sysctl net.core.somaxconn=512  # on the node",
    instead: "sysctl: {net.core.somaxconn: 512}  # in the profile")

  /// Two tools for one network.
  public static let otherNetworkTool: Rule = Rule(
    "RO125", "network-configured-twice", .warning,
    finds: "A node with `networkd: true` on which netplan or ifupdown also configures interfaces.",
    why: """
      systemd-networkd uses only the first file that matches an interface, which may be netplan's or the release's, and \
      ifupdown works beside it. After its next boot, the node may have other addresses than you expect. If cloud-init \
      writes that file, also put `network: {config: disabled}` into a file in /etc/cloud/cloud.cfg.d.
      """,
    example: "networkd: true  # and the node has /etc/netplan/50-cloud-init.yaml", instead: "networkd: false")

  /// A second firewall.
  public static let closedByUfw: Rule = Rule(
    "RO126", "port-closed-by-ufw", .warning,
    finds: "A port for clients or peers that ufw closes on the node.",
    why: "The node checks its services from within, so it is ready although no other host gets through.",
    example: "ufw allow 22/tcp; ufw enable  # on a node that serves port 8000", instead: "ufw allow 8000/tcp")

  /// A disk that takes no more.
  public static let noRoom: Rule = Rule(
    "RO127", "file-system-unwritable", .warning,
    finds:
      "A file system for releases or data that is nearly out of bytes or inodes, is read-only, or does not answer.",
    why: "Services lose what they write there, although their health checks may still pass.",
    example: "the file system at /var has 0 MiB free", instead: "journalctl --vacuum-size=100M  # on the node"
  )

  /// An empty machine.
  public static let noRelease: Rule = Rule(
    "RO128", "node-without-release", .warning,
    finds: "A node that has no release, and does not run its services without one.",
    why: "The machine is new or was installed again. It answers over ssh, but its clients get nothing.",
    example: "web1 has no release", instead: "imagegen deploy shop")

  /// A profile that has not followed its host.
  public static let otherDistribution: Rule = Rule(
    "RO129", "system-differs-from-profile", .warning,
    finds: "A node that runs another distribution than its `target` names, or another version of it.",
    why:
      "imagegen chooses units, apt sources and Python packages for the profile's system, so they may not work.",
    example: "target: {distribution: debian, version: \"12\"}  # after an upgrade to Debian 13",
    instead: "target: {distribution: debian, version: \"13\"}")

  public static let lockout: Rule = .init(
    "RO203", "ssh-closed-to-rollout",
    finds: "A release whose firewall would close ssh to the connection that delivers it.",
    why:
      "The rollout could not confirm the release, and the node would be out of reach until it has rolled back.",
    example: "ports: {ssh: {tcp: 22, from: [peers]}}  # while you connect from 198.51.100.7",
    instead: "ports: {ssh: {tcp: 22, from: [peers, 198.51.100.7]}}")

  /// All of them, in order of code.
  public static let all: [Rule] = [
    unreadable, leaders, keptBack, lostSetting, undeclaredListener, otherNetworkTool, closedByUfw, noRoom,
    noRelease,
    otherDistribution, lockout,
  ]
}
