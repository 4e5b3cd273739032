internal import Diagnostics
internal import FleetModel

/// A path at which a service's file works on Debian, but not on NixOS.
public struct SystemPath: Sendable {
  public enum Kind: Sendable {
    /// NixOS writes this file itself, and every version of imagegen has refused it.
    case reserved
    /// NixOS links this directory to the Nix store, or writes this file itself. Another file there breaks the build.
    case generated
    /// No program of NixOS reads it.
    case unread
    /// Only Debian's package of a daemon reads it. A service's own program may still do so.
    case unreadByModule
  }

  /// A file, or a directory with all that is below it.
  let path: String
  public let kind: Kind
  /// The NixOS option that has the same effect.
  let option: String

  /// What to do with a service's file at this path.
  public var advice: String { "remove the file on NixOS, and set `\(option)` in a module that `nix` names" }

  /// Returns the system path that a file is at or below, if there is one.
  public static func containing(_ file: String) -> SystemPath? {
    // Every file of every node comes here, and few share a first directory with a system path.
    byPrefix[prefix(of: file)]?.first { file == $0.path || file.hasPrefix($0.path + "/") }
  }

  private static let byPrefix: [[Substring]: [SystemPath]] = Dictionary(grouping: all) { prefix(of: $0.path) }

  private static func prefix(of path: String) -> [Substring] { Array(path.pieces(at: "/").prefix(2)) }

  private static let all: [SystemPath] = [
    (Kind.reserved, reservedPaths), (.generated, generatedPaths), (.unread, unreadPaths),
    (.unreadByModule, daemonPaths),
  ].flatMap { kind, table in
    table.flatMap { option, paths in paths.map { SystemPath(path: $0, kind: kind, option: option) } }
  }

  private typealias PathsByOption = KeyValuePairs<String, [String]>

  /// The PAM services of a system without further modules.
  private static let pamServices: [String] = [
    "chfn", "chpasswd", "chsh", "groupadd", "groupdel", "groupmems", "groupmod", "login", "other", "passwd",
    "runuser", "runuser-l", "sshd", "su", "sudo", "systemd-user", "useradd", "userdel", "usermod", "vlock",
  ]

  private static let reservedPaths: PathsByOption = [
    "environment.etc.protocols.source": ["/etc/protocols"],
    "environment.etc.services.source": ["/etc/services"],
    "environment.shellInit": ["/etc/profile"],
    "environment.shells": ["/etc/shells"],
    "nix.settings": ["/etc/nix/nix.conf"],
    "programs.bash.interactiveShellInit": ["/etc/bashrc"],
    "programs.ssh.extraConfig": ["/etc/ssh/ssh_config"],
    "security.loginDefs.settings": ["/etc/login.defs"],
    "security.pki.certificateFiles": ["/etc/ssl/certs/ca-certificates.crt"],
    "services.openssh.settings": ["/etc/ssh/sshd_config"],
  ]

  private static let generatedPaths: PathsByOption = [
    "boot.binfmt.registrations": ["/etc/binfmt.d/nixos.conf"],
    "boot.extraModprobeConfig": [
      "/etc/modprobe.d/debian.conf", "/etc/modprobe.d/systemd.conf", "/etc/modprobe.d/ubuntu.conf",
    ],
    "boot.kernel.sysctl": [
      "/etc/sysctl.d/50-coredump.conf", "/etc/sysctl.d/50-default.conf",
      "/etc/sysctl.d/55-nixos-aslr-entropy.conf",
    ],
    "boot.kernelModules": ["/etc/modules-load.d/nixos.conf"],
    "console.keyMap": ["/etc/kbd", "/etc/vconsole.conf"],
    "environment.etc.rpc.source": ["/etc/rpc"],
    "environment.systemPackages": ["/etc/terminfo"],
    "environment.variables": ["/etc/set-environment"],
    "fileSystems": ["/etc/mtab"],
    "fonts.fontconfig.localConf": ["/etc/fonts"],
    "i18n.defaultLocale": ["/etc/locale.conf"],
    "networking.hostId": ["/etc/hostid"],
    "security.pam.services": pamServices.map { "/etc/pam.d/" + $0 },
    "security.pki.certificateFiles": [
      "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/certs/ca-bundle.crt",
      "/etc/ssl/trust-source",
    ],
    "services.dbus.packages": ["/etc/dbus-1"],
    "services.openssh.moduliFile": ["/etc/ssh/moduli"],
    "services.udev.extraHwdb": ["/etc/udev/hwdb.bin"],
    "services.udev.extraRules": ["/etc/udev/rules.d"],
    "systemd.generatorEnvironment": [
      "/etc/systemd/generator-environment.json", "/etc/systemd/system-environment-generators/env-generator",
    ],
    "systemd.generators": ["/etc/systemd/system-generators"],
    "systemd.shutdown": ["/etc/systemd/system-shutdown"],
    "systemd.tmpfiles.rules": ["/etc/tmpfiles.d"],
    "systemd.user.generators": ["/etc/systemd/user-generators"],
    "systemd.user.services": ["/etc/systemd/user"],
    "time.timeZone": ["/etc/localtime", "/etc/zoneinfo"],
    "users.defaultUserShell": ["/etc/default/useradd"],
    "users.users.root.openssh.authorizedKeys.keys": ["/etc/ssh/authorized_keys.d/root"],
  ]

  private static let unreadPaths: PathsByOption = [
    "boot.binfmt.registrations": ["/etc/binfmt.d"],
    "boot.initrd.kernelModules": ["/etc/dracut.conf.d", "/etc/initramfs-tools"],
    "boot.kernel.sysctl": ["/etc/sysctl.conf"],
    "boot.kernelModules": ["/etc/modules"],
    "boot.kernelParams": ["/etc/default/grub", "/etc/default/grub.d", "/etc/kernel/cmdline"],
    "boot.loader.grub.extraEntries": ["/etc/grub.d"],
    "boot.swraid.mdadmConf": ["/etc/mdadm"],
    "environment.sessionVariables": ["/etc/environment"],
    "environment.shellInit": ["/etc/bash.bashrc", "/etc/profile.d"],
    "environment.systemPackages": ["/etc/apt", "/etc/dpkg"],
    "i18n.defaultLocale": ["/etc/default/locale", "/etc/locale.gen"],
    "networking.nftables.tables": ["/etc/iptables", "/etc/nftables.conf", "/etc/nftables.d", "/etc/ufw"],
    "programs.nix-ld.libraries": ["/etc/ld.so.conf", "/etc/ld.so.conf.d"],
    "programs.ssh.extraConfig": ["/etc/ssh/ssh_config.d"],
    "security.apparmor.policies": ["/etc/apparmor.d"],
    "security.pam.loginLimits": ["/etc/security/limits.conf", "/etc/security/limits.d"],
    "security.pki.certificateFiles": [
      "/etc/ca-certificates", "/etc/ca-certificates.conf", "/usr/local/share/ca-certificates",
      "/usr/share/ca-certificates",
    ],
    "security.sudo.extraConfig": ["/etc/sudoers.d"],
    "services.cron.systemCronJobs": [
      "/etc/anacrontab", "/etc/cron.d", "/etc/cron.daily", "/etc/cron.hourly", "/etc/cron.monthly",
      "/etc/cron.weekly", "/etc/cron.yearly", "/etc/crontab", "/var/spool/cron",
    ],
    "services.logrotate.settings": ["/etc/logrotate.conf", "/etc/logrotate.d"],
    "services.openssh.extraConfig": ["/etc/ssh/sshd_config.d"],
    "services.rsyslogd.extraConfig": ["/etc/rsyslog.conf", "/etc/rsyslog.d"],
    "services.udev.extraHwdb": ["/etc/udev/hwdb.d"],
    "systemd.network.networks": ["/etc/netplan", "/etc/network"],
    "systemd.services": ["/etc/init.d", "/etc/rc.local"],
    "time.timeZone": ["/etc/timezone"],
    "users.motd": ["/etc/motd", "/etc/motd.d", "/etc/update-motd.d"],
    "users.users": ["/etc/sysusers.d"],
  ]

  private static let daemonPaths: PathsByOption = [
    "services.bind.extraConfig": ["/etc/bind/named.conf.local", "/etc/bind/named.conf.options"],
    "services.caddy.configFile": ["/etc/caddy/Caddyfile"],
    "services.chrony.extraConfig": ["/etc/chrony"],
    "services.dnsmasq.settings": ["/etc/dnsmasq.conf", "/etc/dnsmasq.d"],
    "services.httpd.virtualHosts": ["/etc/apache2"],
    "services.mysql.settings": ["/etc/mysql"],
    "services.nginx.virtualHosts": [
      "/etc/nginx/conf.d", "/etc/nginx/sites-available", "/etc/nginx/sites-enabled",
    ],
    "services.postgresql.settings": ["/etc/postgresql"],
    "services.redis.servers": ["/etc/redis"],
    "services.unbound.settings": ["/etc/unbound/unbound.conf.d"],
    "virtualisation.docker.daemon.settings": ["/etc/docker/daemon.json"],
  ]
}

extension SystemPath {
  /// Returns whether Debian's ssh client reads the file. On NixOS, the module of its service includes it.
  static func isSSHClientSettings(_ path: TargetPath) -> Bool {
    path.parent?.description == "/etc/ssh/ssh_config.d" && path.lastComponent.hasSuffix(".conf")
  }
}
