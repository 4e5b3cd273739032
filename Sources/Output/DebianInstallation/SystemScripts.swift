package import Archives

/// What an installed Debian has besides its packages.
enum SystemScripts {
  /// By absolute path.
  static let files = [
    ("/usr/local/sbin/imagegen-update-boot", Resource.updateBoot),
    ("/usr/local/lib/imagegen/started", Resource.started),
    ("/usr/local/lib/imagegen/add-account", Resource.addAccount),
    ("/usr/local/lib/imagegen/first-boot", Resource.firstBoot),
    ("/usr/local/lib/imagegen/first-release", Resource.firstRelease),
    ("/usr/local/lib/imagegen/make-keys", Resource.makeKeys),
    ("/etc/kernel/postinst.d/zz-imagegen", hook), ("/etc/kernel/postrm.d/zz-imagegen", hook),
    ("/etc/initramfs/post-update.d/imagegen", hook),
    ("/etc/initramfs-tools/scripts/local-block/imagegen", Resource.degradedBoot),
    ("/etc/apt/apt.conf.d/80imagegen", "DPkg::Post-Invoke { \"/usr/local/sbin/imagegen-update-boot\"; };\n"),
    (
      "/etc/ssh/sshd_config.d/imagegen.conf",
      "HostKey /etc/ssh/ssh_host_ed25519_key\nPasswordAuthentication no\n"
    ),
    // After 90 s, a machine with slow devices would stop in an emergency shell that has no login.
    ("/etc/systemd/system.conf.d/imagegen.conf", "[Manager]\nDefaultDeviceTimeoutSec=15min\n"),
    ("/etc/systemd/system/imagegen-keys.service", keysUnit),
    ("/etc/systemd/system/imagegen-first-boot.service", firstBootUnit),
    ("/etc/systemd/system/imagegen-os.service", startedUnit),
    ("/etc/systemd/system/imagegen-first-release.service", releaseUnit),
  ]

  static let links: [ArchiveMember] = [
    ArchiveMember("etc/resolv.conf", mode: 0o777, .link("../run/systemd/resolve/stub-resolv.conf")),
    .enabling("imagegen-keys.service"), .enabling("imagegen-first-boot.service"),
    .enabling("imagegen-os.service"), .enabling("imagegen-first-release.service"),
  ]

  private static let hook = "#!/bin/sh\nexec /usr/local/sbin/imagegen-update-boot >&2\n"

  // Before basic.target, and so before every service that reads such a key.
  private static let keysUnit = """
    [Unit]
    Description=Create the private keys of packages
    ConditionPathExists=/var/lib/imagegen-os/missing-keys
    DefaultDependencies=no
    After=sysinit.target
    Before=basic.target shutdown.target
    Conflicts=shutdown.target

    [Service]
    Type=oneshot
    RemainAfterExit=yes
    ExecStart=/usr/local/lib/imagegen/make-keys

    """

  private static let firstBootUnit = """
    [Unit]
    Description=Create the account, and the SSH host key of a disk image
    ConditionPathExists=/var/lib/imagegen-os/first-boot
    Before=imagegen-os.service

    [Service]
    Type=oneshot
    RemainAfterExit=yes
    ExecStart=/usr/local/lib/imagegen/first-boot

    """

  private static let startedUnit = """
    [Unit]
    Description=Mark the disk as installed and show the SSH host key
    Before=ssh.service systemd-user-sessions.service

    [Service]
    Type=oneshot
    RemainAfterExit=yes
    ExecStart=/usr/local/lib/imagegen/started
    StandardOutput=journal+console

    """

  // Not Type=oneshot: the release's own units may be ordered after multi-user.target.
  private static let releaseUnit = """
    [Unit]
    Description=Install the first release
    ConditionPathExists=/var/lib/imagegen-os/bundle.tar
    Requires=imagegen-os.service
    Wants=network-online.target
    After=network-online.target imagegen-os.service
    StartLimitIntervalSec=1d
    StartLimitBurst=120

    [Service]
    Type=exec
    ExecStart=/usr/local/lib/imagegen/first-release
    Restart=on-failure
    RestartSec=10

    """
}

extension ArchiveMember {
  /// The link that starts a unit of /etc/systemd/system at boot.
  package static func enabling(_ unit: String) -> ArchiveMember {
    ArchiveMember("etc/systemd/system/multi-user.target.wants/" + unit, mode: 0o777, .link("../" + unit))
  }
}
