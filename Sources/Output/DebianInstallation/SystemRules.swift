public import Diagnostics

/// What can be wrong with a system that imagegen makes, however it reaches its machine.
public enum SystemRules {
  /// An armed machine that waits for another installer.
  public static let notInstallable = Rule(
    "NB042", "not-installed-automatically", .warning,
    finds:
      "A Debian node with a disk and the output `netboot`, or an armed node without NixOS, that imagegen cannot install.",
    why: "The machine boots the image and waits there.",
    example: "target: {distribution: debian, version: \"12\"}\ndisk: {layout: zfs, …}",
    instead: "target: {distribution: debian, version: \"12\"}\ndisk: {layout: mirror, …}",
    ignoreWhen: "You install the node yourself, over SSH from the boot image.")

  public static let noFirstRelease: Rule = Rule(
    "NB047", "armed-without-release-key", .warning,
    finds: "An armed Debian node whose bundle cannot be signed, because the fleet has no release key.",
    why: "The machine installs Debian, but runs none of its services until `deploy` brings them.",
    example: "imagegen boot arm node01 --to /srv/pxe  # before `imagegen secrets`",
    instead: "imagegen secrets FLEET && imagegen boot arm node01 --to /srv/pxe")

  /// What `imagegen image` cannot write to a file.
  public static let noDiskImage: Rule = Rule(
    "NB050", "no-disk-image",
    finds: "A node whose system or disk layout `imagegen image` cannot write as qcow2 or raw.",
    why: """
      imagegen writes Debian for x86_64 without root and without a virtual machine. LVM, RAID, LUKS and file systems \
      other than ext4 and vfat need one of these.
      """,
    example: "disk: {layout: lvm, …}", instead: "disk: {layout: single-ext4, …}  # or use --format iso")

  public static let notPortable: Rule = Rule(
    "NB055", "not-installable-without-server",
    finds: "A node that imagegen cannot install from an ISO image, or over a running Linux.",
    why:
      "That installer makes Debian on x86_64, and knows its machine by a MAC address and the profile's disks.",
    example: "imagegen image node01 --format iso  # without `mac` in its profile",
    instead: "mac: \"52:54:00:00:01:01\"")

  static let cutOff: Rule = Rule(
    "NB056", "no-time-server-or-mirror", .warning,
    finds: "A Debian node that is to be installed, and whose networks lead to no time server or no mirror.",
    why:
      "It refuses releases while its clock is not synchronised, and cannot install the packages of its services.",
    example: "networks: {lan: {cidr: 192.168.100.0/24}}",
    instead: "networks: {lan: {cidr: 192.168.100.0/24, gateway: 192.168.100.1, dns: [192.168.100.1]}}",
    ignoreWhen: "Its hypervisor sets its clock, and it needs no packages.")

  static let exampleKeyOnly: Rule = .init(
    "NB059", "example-key-only", .note,
    finds:
      "A Debian node that installs itself from the network, and whose only ssh key is that of the examples.",
    why: "Nobody has its private key, so the installed machine would admit nobody.",
    example: "access: {authorized-keys: [ssh-ed25519 AAAA… operator@example]}",
    instead: "access: {authorized-keys: [ssh-ed25519 AAAA… you@laptop]}")

  static let frozenMirror: Rule = Rule(
    "NB057", "frozen-mirror", .warning,
    finds: "A snapshot of Debian's archive that an installed node would keep as its source of packages.",
    why: "A snapshot never changes, so the node misses all point releases.",
    example: "imagegen image node01 --mirror https://snapshot.debian.org/archive/debian/20260101T000000Z",
    instead: "mirrors: {main: \"http://deb.debian.org/debian\"}  # in the profile, with the same command",
    ignoreWhen: "You move the node to newer snapshots yourself.")

  public static let incompleteRoot: Rule = Rule(
    "NB058", "built-without-source", .warning,
    finds:
      "A root file system that was built without a suite, a repository or microcode, which this host could not get.",
    why: "The new system starts with older packages, or without the processor's corrections.",
    example: "imagegen image node01 --mirror http://mirror.my.example/debian  # on a host without a way out",
    instead: "mirrors: {security: \"http://mirror.my.example/debian-security\"}  # in the profile",
    ignoreWhen: "You upgrade the node before you use it.")

  public static let unreadableArrays: Rule = .init(
    "NB070", "installer-kernel-too-new",
    finds:
      "A Debian node with mdraid whose boot image has Linux 6.19 or later, while its own kernel is older.",
    why: """
      The older kernel cannot open the arrays that the newer one creates. `publish` only warns, but arming is \
      refused, and the installer stops before its first write.
      """,
    example: "imagegen publish node01 --to pxe --kernel debian:linux-image-amd64/trixie-backports",
    instead: "imagegen publish node01 --to pxe --kernel debian:linux-image-amd64/trixie")

  /// All of them, in order of code.
  public static let all: [Rule] = [
    notInstallable, noFirstRelease, noDiskImage, notPortable, cutOff, frozenMirror, incompleteRoot,
    exampleKeyOnly, unreadableArrays,
  ]
}
