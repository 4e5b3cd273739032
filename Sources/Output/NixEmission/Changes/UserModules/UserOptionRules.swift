internal import Artifacts

/// Classifies a changed option of a user's module by its name. No message has a value, which could be a password.
enum UserOptionRules {
  private typealias Rule = (prefix: UserModules.Option, meaning: ChangeMeaning)

  private static let kernel: ChangeMeaning = ChangeMeaning(
    .reboot, "changes the kernel, the initrd or the boot loader; takes full effect at the next boot")
  private static let nextBoot: ChangeMeaning = ChangeMeaning(.reboot, "takes effect at the next boot")
  private static let network: ChangeMeaning = ChangeMeaning(.port, "reconfigures the network")
  private static let privileges: ChangeMeaning = ChangeMeaning(.port, "changes who can log in or become root")

  /// Options that interrupt nothing.
  private static let contentRules: [Rule] = makeRules([
    ("time.timeZone", ChangeMeaning(.content, "sets the time zone")),
    ("environment.systemPackages", ChangeMeaning(.content, "adds or removes programs")),
    ("networking.hosts networking.extraHosts", ChangeMeaning(.content, "rewrites /etc/hosts")),
    ("nix.gc", ChangeMeaning(.content, "changes when old packages are deleted")),
    (
      "services.btrfs.autoScrub services.zfs.autoScrub",
      ChangeMeaning(.content, "changes when the disks are checked")
    ),
    ("users.motd", ChangeMeaning(.content, "changes the message of the day")),
  ])

  /// Options that count as more than a restart. The first rule that matches applies.
  private static let disruptiveRules: [Rule] = makeRules([
    ("boot environment.etc.modprobe environment.etc.modules-load environment.etc.sysctl", kernel),
    ("security.lockKernelModules security.lsm security.apparmor.enable", kernel),
    (
      "hardware facter powerManagement services.lvm systemd.package networking.hostName networking.domain",
      nextBoot
    ),
    (
      "networking.hostId",
      ChangeMeaning(.reboot, "the host ID changes; ZFS may refuse its pools at the next boot")
    ),
    (
      "fileSystems imagegen.dataDisks imagegen.unlock environment.persistence",
      ChangeMeaning(.reboot, "file systems are mounted differently at the next boot")
    ),
    ("nixpkgs", ChangeMeaning(.reboot, "packages change; a new kernel needs a reboot")),
    ("disabledModules require", ChangeMeaning(.reboot, "imported modules change; this may need a reboot")),
    (
      "networking.firewall.enable",
      ChangeMeaning(.port, "may turn the firewall on or off; without it, all ports are open")
    ),
    ("networking.firewall networking.nftables networking.nat services.firewalld", OptionRules.firewall),
    ("networking systemd.network systemd.sockets", network),
    ("services.openssh services.sshd", ChangeMeaning(.port, "reconfigures sshd")),
    ("users services.userborn", OptionRules.accounts),
    ("security.sudo security.sudo-rs security.doas security.please security.run0", privileges),
    ("security.pam security.polkit security.wrappers", privileges),
    ("environment.etc.pam environment.etc.polkit-1 environment.etc.shadow", privileges),
  ])

  /// Returns whether a change of an option, or of anything below it, is known to interrupt nothing.
  static func isContent(_ option: UserModules.Option) -> Bool {
    option.first == "disko"
      ? OptionRules.diskRule(for: option).meaning.kind == .content
      : contentRules.contains { option.starts(with: $0.prefix) }
  }

  /// - Parameter mentionsAccess: Whether the old or the new value concerns ports or logins.
  static func meaning(of option: UserModules.Option, mentionsAccess: Bool) -> ChangeMeaning {
    if option.first == "disko" { return OptionRules.diskRule(for: option).meaning }
    if let rule = contentRules.first(where: { option.starts(with: $0.prefix) }) { return rule.meaning }
    let path = comparablePath(of: option)
    if let rule = disruptiveRules.first(where: { path.starts(with: $0.prefix) }) {
      // `networking = f x;` also covers `networking.hostName`, which is heavier.
      let heaviest = heaviestClass(below: path) ?? rule.meaning.kind
      return heaviest > rule.meaning.kind
        ? .unclassified(subject(of: option), countingAs: heaviest) : rule.meaning
    }
    // A unit's `ProtectKernelTunables` and the like concern only that unit.
    if path.first != "systemd", path.contains(where: { $0.lowercased().contains("kernel") || $0 == "initrd" })
    {
      return kernel
    }
    if let heaviest = heaviestClass(below: path) {
      return .unclassified(subject(of: option), countingAs: heaviest)
    }
    if mentionsAccess || option.contains(where: AccessWords.occur(inName:)) {
      return ChangeMeaning(.port, "\(subject(of: option)) changes, and may affect ports or who can log in")
    }
    return .unclassified(subject(of: option))
  }

  /// Returns the heaviest class of the options that a computed set or a computed name may include.
  private static func heaviestClass(below path: UserModules.Option) -> ChangeClass? {
    disruptiveRules.filter { rule in
      zip(path, rule.prefix).allSatisfy { $0 == $1 || $0 == UserModules.anyName }
    }.map(\.meaning.kind).max()
  }

  /// Drops the prefix of a specialisation, and shortens a file in /etc such as `pam.d/login` to `pam`.
  private static func comparablePath(of option: UserModules.Option) -> UserModules.Option {
    var path = option.first == "specialisation" ? Array(option.dropFirst(3)) : option
    if path.count > 2, path.starts(with: ["environment", "etc"]) {
      path[2] = String(path[2].prefix { $0 != "." && $0 != "/" })
    }
    return path
  }

  /// Names the option by its first names only, because deeper or quoted names may be secrets.
  private static func subject(of option: UserModules.Option) -> String {
    let names = option.prefix(3).prefix { name in
      name.utf8.count <= 40
        && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_".contains($0)) }
    }
    return names.isEmpty ? "code that may set any option" : names.joined(separator: ".")
  }

  private static func makeRules(_ table: [(prefixes: String, meaning: ChangeMeaning)]) -> [Rule] {
    table.flatMap { prefixes, meaning in
      prefixes.split(separator: " ").map { ($0.split(separator: ".").map(String.init), meaning) }
    }
  }
}
