internal import Artifacts

/// Says what it means for a node when an option that imagegen generates changes.
enum OptionRules {
  /// The options that begin alike, and what a change to any of them means.
  struct Rule {
    /// The options' common beginning, such as `boot.loader`.
    let name: String
    let meaning: ChangeMeaning
    /// What it means to lose the options, if that differs.
    var removal: ChangeMeaning?
  }

  /// Returns the rule for an option of the system, or `nil` if there is none.
  static func rule(for option: [String]) -> Rule? {
    if option.starts(with: ["users", "users"]), option.contains("authorizedKeys") {
      return Rule(
        name: "users.users.\(option[2]).openssh",
        meaning: ChangeMeaning(.port, "changes who can log in as \(option[2])"))
    }
    if option.first == "disko" { return diskRule(for: option) }
    return rulesByRoot[option.first ?? ""]?.first { option.starts(with: $0.prefix) }?.rule
  }

  /// Returns the rule for an option that a service sets. The accounts of services cannot log in.
  ///
  /// - Parameter oneWayTasks: The migrations that cannot be undone, as `SERVICE.TASK`.
  static func rule(forServiceOption option: [String], oneWayTasks: Set<String>) -> Rule? {
    if option.first == "users", !option.contains("extraGroups"), !option.contains("members") {
      return Rule(name: "users", meaning: ChangeMeaning(.content, "updates the accounts of services"))
    }
    guard option.starts(with: ["imagegen", "tasks"]), option.count > 3 else { return rule(for: option) }
    let task = option[2]
    let harmless = ChangeMeaning(.content, "changes task \(task)")
    guard option[3] == "inputs" else { return Rule(name: "imagegen.tasks.\(task)", meaning: harmless) }
    let words = "runs \(oneWayTasks.contains(task) ? "the one-way " : "")task \(task) before the rollout"
    return Rule(
      name: "imagegen.tasks.\(task).inputs", meaning: ChangeMeaning(.restart, words), removal: harmless)
  }

  /// Returns the rule for an option of disko. Whatever is not known to leave the disk as it is changes the layout.
  static func diskRule(for option: [String]) -> Rule {
    switch option.last {
    case "imageSize":
      Rule(
        name: "disko.imageSize",
        meaning: ChangeMeaning(.content, "the virtual machine's disk image changes size"))
    case "destroy", "preCreateHook", "preMountHook":
      Rule(
        name: "disko.destroy",
        meaning: ChangeMeaning(.content, "changes whether the next installation keeps the disk"))
    case "device" where option.dropLast(2).last == "partitions", "mountOptions", "allowDiscards",
      "discardPolicy":
      Rule(name: "disko.mountOptions", meaning: mounts)
    case "priority" where option.dropLast().last == "content":
      Rule(
        name: "disko.priority",
        meaning: ChangeMeaning(.reboot, "swap priority changes; takes effect at the next boot"))
    default: Rule(name: "disko", meaning: diskLayout)
    }
  }

  static let diskLayout: ChangeMeaning = .init(
    .wipe, "the disk layout changes; takes effect only with a new installation, which wipes the disk")
  static let mounts: ChangeMeaning = .init(
    .reboot, "mount options or mount points change; takes effect at the next boot")
  static let checks: ChangeMeaning = .init(.content, "changes what Nix checks of the system")
  static let firewall: ChangeMeaning = ChangeMeaning(.port, "reconfigures the firewall")
  static let accounts: ChangeMeaning = ChangeMeaning(.port, "changes accounts, passwords, keys or groups")
  static let bootOrder: ChangeMeaning = .init(.content, "changes the boot order of the next installation")
  /// A unit restarts when it gains or loses its condition.
  static let restoreHold: ChangeMeaning = .init(
    .restart, "changes which units wait for a restore after an installation, and restarts these")
  static let diskCheck: ChangeMeaning = ChangeMeaning(
    .content, "changes the disk check of the next installation")
  private static let bootEntries: ChangeMeaning = ChangeMeaning(.content, "rewrites the boot entries")

  private static let rulesByRoot: [String: [(prefix: [String], rule: Rule)]] = Dictionary(
    grouping: table.map { ($0.split(separator: ".").map(String.init), Rule(name: $0, meaning: $1)) },
    by: { $0.prefix[0] })

  /// Options by how they begin; the first that fits counts. A test finds every option in it that this module writes.
  private static let table: [(prefix: String, meaning: ChangeMeaning)] = [
    ("boot.loader.grub.configurationLimit", bootEntries),
    ("boot.loader.systemd-boot.configurationLimit", bootEntries),
    ("boot.loader.efi.canTouchEfiVariables", bootOrder),
    ("boot.loader", ChangeMeaning(.reboot, "the boot loader changes; takes effect at the next boot")),
    ("boot.kernel.sysctl", ChangeMeaning(.restart, "restarts systemd-sysctl.service")),
    ("boot", ChangeMeaning(.reboot, "the kernel starts differently; takes effect at the next boot")),
    ("hardware", ChangeMeaning(.reboot, "takes effect at the next boot")),
    ("fileSystems", ChangeMeaning(.reboot, "file systems are mounted differently at the next boot")),
    ("swapDevices", ChangeMeaning(.restart, "swap changes")),
    (
      "nixpkgs.hostPlatform",
      ChangeMeaning(.wipe, "the architecture changes; takes effect only with a new installation")
    ),
    ("nixpkgs", ChangeMeaning(.reboot, "packages change; a new kernel needs a reboot")),
    (
      "system.stateVersion",
      ChangeMeaning(
        .restart,
        """
        services may expect their data in another format or directory; NixOS keeps the version that a node was \
        installed with
        """)
    ),
    ("system.checks", checks),
    ("imagegen.dataDisks", ChangeMeaning(.reboot, "file systems are mounted differently at the next boot")),
    ("imagegen.unlock", ChangeMeaning(.reboot, "disks are unlocked in another way at the next boot")),
    ("imagegen.deploysAsRoot", checks), ("imagegen.existingUnits", checks),
    ("imagegen.existingUsers", checks), ("imagegen.closedPorts", firewall),
    ("imagegen.disks", diskCheck), ("imagegen.diskOwner", diskCheck), ("imagegen.diskFirmware", diskCheck),
    ("imagegen.diskPlan", diskCheck), ("imagegen.armedDevices", diskCheck),
    ("imagegen.refusesUnrecognisedDisks", diskCheck), ("imagegen.secretDirectories", diskCheck),
    ("imagegen.suppliedKeyFiles", diskCheck), ("imagegen.bootEntries", bootOrder),
    ("imagegen.restore", restoreHold),
    ("imagegen", .unclassified("a setting of imagegen's modules")),
    ("networking.firewall", firewall), ("networking.nftables.tables", firewall),
    ("networking.hosts", ChangeMeaning(.content, "rewrites /etc/hosts")),
    ("networking.hostName", ChangeMeaning(.reboot, "the host name takes effect at the next boot")),
    ("networking.hostId", ChangeMeaning(.reboot, "takes effect at the next boot")),
    ("networking.domain", ChangeMeaning(.reboot, "the domain name takes effect at the next boot")),
    ("networking", ChangeMeaning(.port, "reconfigures the network")),
    ("systemd.network", ChangeMeaning(.port, "reconfigures the network")),
    ("systemd.tmpfiles", ChangeMeaning(.content, "creates directories and sets their permissions")),
    ("services.lvm", ChangeMeaning(.reboot, "volumes are activated differently at the next boot")),
    ("services.openssh", ChangeMeaning(.port, "reconfigures and restarts sshd.service")),
    ("programs.ssh", ChangeMeaning(.content, "changes the settings of the ssh client")),
    ("services.first-boot-automation", ChangeMeaning(.restart, "reconfigures the first-boot steps")),
    ("environment.systemPackages", ChangeMeaning(.content, "adds or removes programs")),
    ("users", accounts),
    ("security.sudo", ChangeMeaning(.port, "rewrites the sudo rules")),
    ("nix.gc", ChangeMeaning(.content, "changes when old packages are deleted")),
    ("services.btrfs", ChangeMeaning(.content, "changes when the disks are checked")),
    ("services.zfs", ChangeMeaning(.content, "changes when the disks are checked")),
    ("time.timeZone", ChangeMeaning(.content, "sets the time zone")),
  ]
}
