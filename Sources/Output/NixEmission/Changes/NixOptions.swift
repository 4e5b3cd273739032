internal import Artifacts
internal import FleetModel
internal import NixReading
internal import NodeUnits

/// What changed options of NixOS mean for a node that switches to the new system.
struct NixOptions {
  let node: Node
  let former: NixOutline
  let next: NixOutline
  /// Whether the outlines are those of the node's services, whose accounts cannot log in.
  var areServices: Bool = false

  /// What an option means, wherever it is set; `nil` for one that is not in the table.
  func meaning(of option: NixOutline.Path) -> ChangeMeaning? {
    if let unit = unit(of: option) { return unit }
    switch (option.first, option.dropFirst().first) {
    case ("environment", "etc") where option.count > 2: return file(option[2])
    case ("systemd", "targets") where option.last == "wants" || option.last == "requires":
      return instances(option)
    case ("users", "users") where option.contains("authorizedKeys"):
      return ChangeMeaning(.port, "changes who can log in as \(option[2])")
    case ("users", _) where areServices && !option.contains("extraGroups") && !option.contains("members"):
      return ChangeMeaning(.content, "updates the accounts of services")
    case ("imagegen", "tasks") where option.count > 3:
      guard option[3] == "inputs", next.has(option) else {
        return ChangeMeaning(.content, "changes task \(option[2])")
      }
      let isOneWay = next.has(["imagegen", "tasks", option[2], "oneWay"])
      return ChangeMeaning(
        .restart, "runs \(isOneWay ? "the one-way " : "")task \(option[2]) before the rollout")
    case ("packages", let service?):
      return .units(
        restarts: node.services.first { $0.name.value.description == service }?.startedUnits ?? [])
        ?? ChangeMeaning(.content, "removes programs that no service runs")
    default: break
    }
    for (prefix, meaning) in Self.table
    where option.starts(with: prefix.split(separator: ".").map(String.init)) {
      return meaning
    }
    return nil
  }

  static let checks = ChangeMeaning(.content, "changes what Nix checks of the system")
  static let firewall: ChangeMeaning = ChangeMeaning(.port, "reconfigures the firewall")
  static let accounts: ChangeMeaning = ChangeMeaning(.port, "changes accounts, passwords, keys or groups")
  static let bootOrder: ChangeMeaning = .init(.content, "changes the boot order of the next installation")
  /// A unit restarts when it gains or loses its condition.
  static let restoreHold: ChangeMeaning = .init(
    .restart, "changes which units wait for a restore after an installation, and restarts these")
  private static let diskCheck: ChangeMeaning = ChangeMeaning(
    .content, "changes the disk check of the next installation")
  private static let bootEntries: ChangeMeaning = ChangeMeaning(.content, "rewrites the boot entries")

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
    // A name that the module gives to these options.
    ("cfg", ChangeMeaning(.restart, "reconfigures the first-boot steps")),
  ]

  // MARK: Options that name something of the node

  private static let steps = ["services", "first-boot-automation", "steps"]

  /// A unit's option: whether the node had the unit, and whether it keeps it.
  private func unit(of option: NixOutline.Path) -> ChangeMeaning? {
    let path: NixOutline.Path
    let suffix: String
    if option.starts(with: Self.steps), option.count > 3 {
      (path, suffix) = (Array(option.prefix(4)), "service")
    } else if option.count > 2, option[0] == "systemd", option[1] != "targets" || isOwnTarget(option),
      let kind = UnitOptions.suffix(of: option[1])
    {
      (path, suffix) = (Array(option.prefix(3)), kind)
    } else {
      return nil
    }
    let kind: FileChange.Kind = !former.has(path) ? .added : !next.has(path) ? .removed : .changed
    return NodeUnits.meaning(ofUnit: "\(path[path.count - 1]).\(suffix)", kind, on: node)
  }

  /// Of the system's targets, a node only says what they want.
  private func isOwnTarget(_ option: NixOutline.Path) -> Bool {
    let description: NixOutline.Path = Array(option.prefix(3)) + ["description"]
    return former.has(description) || next.has(description)
  }

  /// A file in /etc. A file elsewhere is a link into /etc/imagegen.
  private func file(_ name: String) -> ChangeMeaning? {
    let path = "/etc/" + name
    let isLinked = path != NodeUnits.firstBootFile && name.hasPrefix("imagegen/")
    let isSet = next.has(["environment", "etc", name])
    return TargetPath(isLinked ? String(name.dropFirst("imagegen".utf8.count)) : path).map {
      NodeUnits.meaning(ofFile: $0, isSet ? .changed : .removed, on: node)
    }
  }

  /// Instances of templates, which their target starts.
  private func instances(_ option: NixOutline.Path) -> ChangeMeaning? {
    let units = { (outline: NixOutline) in
      Set((outline.values[option] ?? []).map(\.spelling).filter { $0.contains("@") })
    }
    let (old, new) = (units(former), units(next))
    return .units(starts: Array(new.subtracting(old)), stops: Array(old.subtracting(new)))
      ?? ChangeMeaning(.content, "the instances are in another order")
  }
}
