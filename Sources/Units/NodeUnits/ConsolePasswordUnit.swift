internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import SystemdUnits

/// Gives root its password at the console, on a host without NixOS.
///
/// The password has to be in /etc/shadow, where the emergency shell finds it although no other file system is mounted. So it
/// stays when the unit stops, unless the release has taken its file away: root then gets back what it had before.
struct ConsolePasswordUnit {
  static let name = BundleManifest.Unit.consolePassword

  let password: ConsolePassword

  init?(_ node: Node) {
    guard !node.target.isNixOS, let password = node.access.consolePassword else { return nil }
    self.password = password
  }

  // The scripts are part of the unit, as the release's files are gone when it stops. `echo` is built into the shell, so no
  // process has the value among its arguments.
  private var check: String {
    password.isHashed
      ? #"case $value in *[!./A-Za-z0-9=,\$-]*) false ;; \$?*\$?*\$?*) ;; *) false ;; esac || "#
        + #"{ echo "$0 is not a password hash as mkpasswd prints it" >&2; exit 1; }; "# : ""
  }

  private var start: String {
    #"set -e; value=$(cat "$0"); "# + check
      + "[ -s former ] || { getent shadow root | cut -d : -f 1,2 >former; sync former; }; "
      + #"echo "root:$value" | chpasswd"# + (password.isHashed ? " --encrypted" : "")
  }

  private static let stop =
    #"[ -e "$0" ] || [ ! -s former ] || { chpasswd --encrypted <former && rm former; }"#

  var unit: UnitFile {
    let standard = Origin.standard("console-password.unit")
    let command = { (script: String) in
      UnitQuoting.execLine(["/bin/sh", "-c", script, self.password.path.description])
    }
    var unit = UnitLines()
    unit.addText("Description", "Password of root at the console", standard)
    unit.add("Documentation", "man:chpasswd(8)", standard)
    var service = UnitLines()
    service.add("Type", "oneshot", standard)
    service.add("RemainAfterExit", "yes", standard)
    service.add("ExecStart", command(start), password.origin)
    service.add("ExecStop", command(Self.stop), password.origin)
    for (key, value) in Self.settings { service.add(key, value, standard) }
    var install = UnitLines()
    install.add("WantedBy", "multi-user.target", standard)
    return UnitFile(
      name: Self.name, comments: [NodeUnits.comment],
      sections: [
        UnitFile.Section("Unit", unit.directives), UnitFile.Section("Service", service.directives),
        UnitFile.Section("Install", install.directives),
      ])
  }

  /// chpasswd replaces /etc/shadow, and gives the new file the owner of the old one.
  private static let settings = [
    ("StateDirectory", "imagegen-console-password"), ("StateDirectoryMode", "0700"),
    ("WorkingDirectory", "/var/lib/imagegen-console-password"), ("ProtectSystem", "yes"),
    ("CapabilityBoundingSet", "CAP_AUDIT_WRITE CAP_CHOWN CAP_DAC_OVERRIDE CAP_FOWNER"),
    ("LockPersonality", "yes"), ("MemoryDenyWriteExecute", "yes"), ("NoNewPrivileges", "yes"),
    ("PrivateDevices", "yes"), ("ProtectClock", "yes"), ("ProtectControlGroups", "yes"),
    ("ProtectHome", "yes"),
    ("ProtectHostname", "yes"), ("ProtectKernelLogs", "yes"), ("ProtectKernelModules", "yes"),
    ("ProtectKernelTunables", "yes"), ("RestrictAddressFamilies", "AF_NETLINK AF_UNIX"),
    ("RestrictNamespaces", "yes"), ("RestrictRealtime", "yes"), ("RestrictSUIDSGID", "yes"),
    ("SystemCallArchitectures", "native"), ("SystemCallErrorNumber", "EPERM"),
    ("SystemCallFilter", "@system-service"), ("UMask", "0077"),
  ]
}
