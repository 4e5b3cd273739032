public import Archives
internal import DiskGuard
public import FleetModel

/// The image that a machine boots to be known and installed, made without Nix: a Debian kernel and a first root of
/// busybox, drivers, ssh and imagegen's own programs. All nodes share the base; what is a node's own is a small archive
/// that is loaded after it. Neither holds a secret.
public enum BuiltInImage {
  /// What the base is made of.
  public struct Parts: Sendable {
    /// busybox, linked statically.
    public var busybox: [UInt8]
    /// Names of its programs, as `busybox --list` gives them.
    public var applets: [String]
    /// Modules and the lists that modprobe reads, by their path below `/lib/modules`.
    public var modules: [(path: String, bytes: [UInt8])]
    /// Further programs and their libraries, by their path.
    public var programs: [(path: String, bytes: [UInt8])]
    /// By their path below `/lib/firmware`.
    public var firmware: [(path: String, bytes: [UInt8])] = []

    /// Makes parts.
    public init(
      busybox: [UInt8], applets: [String], modules: [(path: String, bytes: [UInt8])],
      programs: [(path: String, bytes: [UInt8])]
    ) {
      self.busybox = busybox
      self.applets = applets
      self.modules = modules
      self.programs = programs
    }
  }

  /// Programs of ours in `/sbin`, by name.
  static let programs: [(name: String, text: String)] =
    DiskGuard.programs + [
      ("imagegen-addresses", Resource.imagegenAddresses),
      ("imagegen-ask", Resource.imagegenAsk),
      ("imagegen-claim", Resource.imagegenClaim),
      ("imagegen-installed", Resource.imagegenInstalled),
      ("imagegen-links", Resource.imagegenLinks),
      ("imagegen-network", Resource.imagegenNetwork),
      ("imagegen-ready", Resource.imagegenReady),
      ("imagegen-report", Resource.imagegenReport),
      ("imagegen-say", Resource.imagegenSay),
      ("imagegen-tell", Resource.imagegenTell),
      ("imagegen-drivers", Resource.imagegenDrivers),
      ("imagegen-inventory", Resource.imagegenInventory),
      ("imagegen-order", Resource.imagegenOrder),
      ("imagegen-fetch", Resource.imagegenFetch),
      ("imagegen-stage", Resource.imagegenStage),
      ("imagegen-follow", Resource.imagegenFollow),
      ("imagegen-quote", Resource.imagegenQuote),
      ("imagegen-boot-next", Resource.imagegenBootNext),
      ("nohup", Resource.nohup),
    ]

  /// The base's members.
  public static func base(_ parts: Parts) -> [ArchiveMember] {
    let hasShell = parts.programs.contains { $0.path == "usr/sbin/dropbear" }
    let given = Set(parts.programs.map { $0.path.split(separator: "/").last.map(String.init) ?? "" })
    var members = ["dev", "proc", "run", "sys", "var/log", "mnt"].map { ArchiveMember.directory($0) }
    members += [
      ArchiveMember("tmp", mode: 0o1777, .directory), ArchiveMember("root", mode: 0o700, .directory),
      ArchiveMember("root/.ssh", mode: 0o700, .directory),
      ArchiveMember("etc/dropbear", mode: 0o700, .directory),
      // Where ssh-copy-id, and so nixos-anywhere, puts keys for dropbear.
      ArchiveMember("etc/dropbear/authorized_keys", mode: 0o777, .link("../../root/.ssh/authorized_keys")),
      ArchiveMember("bin/busybox", mode: 0o755, .file(parts.busybox)),
      program("init", Resource.firstProcess), program("etc/imagegen/lease", Resource.lease),
      text("etc/inittab", initTable(hasShell: hasShell)),
      text("etc/passwd", "root:x:0:0:root:/root:/bin/sh\n"), text("etc/group", "root:x:0:\ntty:x:5:\n"),
      // The password is no hash of any: keys alone log in.
      ArchiveMember("etc/shadow", mode: 0o600, .file(Array("root:*:0:0:99999:7:::\n".utf8))),
      text("etc/shells", "/bin/sh\n"),
      text("etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n"),
      // Not ID=nixos: the image has no Nix, so nixos-anywhere has to kexec into NixOS's installer.
      text(
        "etc/os-release",
        "ID=imagegen\nNAME=imagegen\nVARIANT_ID=installer\nPRETTY_NAME=\"imagegen boot image\"\n"),
    ]
    members += programs.map { program("sbin/\($0.name)", $0.text) }
    // A program that is given takes the place of busybox's own. busybox's shell would run its own all the same (Debian
    // builds it with FEATURE_SH_STANDALONE): so the shell is dash, where there is one.
    for applet in parts.applets where applet != "busybox" && !given.contains(applet) {
      let target = applet == "sh" && given.contains("dash") ? "dash" : "busybox"
      members.append(ArchiveMember("bin/\(applet)", mode: 0o777, .link(target)))
    }
    // The kernel runs /sbin/modprobe for file systems and ciphers.
    members += ["init", "reboot", "modprobe"].map {
      ArchiveMember("sbin/\($0)", mode: 0o777, .link("../bin/busybox"))
    }
    members += parts.firmware.map { ArchiveMember("lib/firmware/\($0.path)", mode: 0o644, .file($0.bytes)) }
    members += parts.modules.map { ArchiveMember("lib/modules/\($0.path)", mode: 0o644, .file($0.bytes)) }
    members += parts.programs.map { ArchiveMember($0.path, mode: 0o755, .file($0.bytes)) }
    return members
  }

  /// A node's own members: who it is, what its profile says, whose keys may log in.
  public static func overlay(for node: Node) -> [ArchiveMember] {
    let keys = node.access.allKeys.map { $0.value + "\n" }.joined()
    var members = [
      text("etc/imagegen/node", facts(of: node)), text("etc/imagegen/links", LinkPlan(node.links).text),
      // Above them, because the archive makes folders that are not named with mode 0755.
      ArchiveMember("root", mode: 0o700, .directory), ArchiveMember("root/.ssh", mode: 0o700, .directory),
      ArchiveMember("root/.ssh/authorized_keys", mode: 0o600, .file(Array(keys.utf8))),
    ]
    // nixos-anywhere tries only the profile's port.
    if node.target.isNixOS, let ports = node.access.listeningPorts {
      members.append(initTable(listeningOn: ports.value))
    }
    return members
  }

  /// Lines of a key and a value: words whose grammar has neither blanks nor control characters.
  static func facts(of node: Node) -> String {
    var lines = [
      "fleet \(node.fleet)", "node \(node.name.value)", "host \(node.hostName.value)",
    ]
    // The default is the size of a virtual machine that imagegen starts, and says nothing of this one.
    if node.machine.memory.span != nil { lines.append("memory \(node.machine.memory.value.bytes)") }
    lines += node.macAddresses.map { "mac \($0.value)" }
    lines += (node.bootModules + node.kernelModules).map { "module \($0.value)" }
    if let uuid = node.netboot.uuid { lines.append("uuid \(uuid.value)") }
    if let serial = node.netboot.serial { lines.append("serial \(serial.value)") }
    return (lines + DiskGuard.facts(of: node)).joined(separator: "\n") + "\n"
  }

  /// `/etc/inittab` of busybox's init: no login on the console, which anybody may stand before.
  static func initTable(hasShell: Bool, ports: [Int] = []) -> String {
    let listening: String = ports.map { " -p \($0)" }.joined()
    return (hasShell ? "::respawn:/usr/sbin/dropbear -F -s -j -k -P /run/dropbear.pid\(listening)\n" : "")
      + "::respawn:/sbin/imagegen-follow\n::ctrlaltdel:/sbin/reboot\n"
  }

  private static func text(_ path: String, _ text: String) -> ArchiveMember {
    ArchiveMember(path, mode: 0o644, .file(Array(text.utf8)))
  }

  private static func program(_ path: String, _ text: String) -> ArchiveMember {
    ArchiveMember(path, mode: 0o755, .file(Array(text.utf8)))
  }
}
