public import Diagnostics

/// What is said about network boot and about a node's QEMU machine.
public enum NetbootRules {
  /// No address to boot by.
  public static let noAddress = Rule(
    "NB001", "netboot-without-mac",
    finds: "A node with netboot among its outputs but without a MAC address.",
    why: "The boot server identifies machines by MAC address, so no machine would ever request these files.",
    example: "node: node01\noutputs: [netboot]\naddresses: {lan: 192.168.100.11}",
    instead: "node: node01\noutputs: [netboot]\nmac: \"52:54:00:00:01:01\"\n"
      + "addresses: {lan: 192.168.100.11}")

  /// More than the kernel takes.
  public static let commandLineLength = Rule(
    "NB002", "cmdline-too-long",
    finds: "A kernel command line that is too long, including what the boot loader adds.",
    why: "The kernel silently cuts it off at 2047 bytes, so the last arguments are lost.",
    example: "kernel: {arguments: [\"nfsroot=…\", …]}  # 2,000 bytes in total",
    instead: "kernel: {arguments: [console=ttyS0]}  # the rest in a file in the initrd")

  /// What iPXE reads otherwise.
  public static let commandLineWord = Rule(
    "NB003", "cmdline-word",
    finds: """
      A kernel argument that iPXE would change: one with a space, `${`, a leading `#` or a character outside \
      printable ASCII, or one that is `||`, `&&` or `;`.
      """,
    why:
      "iPXE has no quoting or escaping: it would split the line, expand text or run the rest as a command.",
    example: "kernel: {arguments: [\"motd=${hostname}\"]}",
    instead: "kernel: {arguments: [motd=node01]}")

  /// What the tool writes itself.
  public static let reservedWord = Rule(
    "NB004", "reserved-cmdline-word",
    finds: "A kernel argument that the boot script or the image sets itself: init=, initrd= or imagegen.…",
    why: "The kernel uses the last init= it finds, so the machine would boot something else, or nothing.",
    example: "kernel: {arguments: [init=/bin/sh]}",
    instead: "kernel: {arguments: [systemd.debug_shell=1]}")

  /// A serial number that does not arrive.
  public static let diskSerial = Rule(
    "NB005", "disk-serial",
    finds: """
      A disk serial number with more than 20 bytes, or with characters other than letters, digits, dots, \
      hyphens and underscores.
      """,
    why: """
      A virtio disk reports only 20 bytes, and udev replaces other characters, so the /dev/disk/by-id link \
      would differ from the profile.
      """,
    example: "disk: {device: /dev/disk/by-id/virtio-plasmacloud-node01-root, "
      + "serial: plasmacloud-node01-root}",
    instead: "disk: {device: /dev/disk/by-id/virtio-node01, serial: node01}")

  /// A kernel that does not see the machine.
  public static let driverMissing = Rule(
    "NB006", "image-lacks-driver",
    finds: "A boot image whose kernel has no driver for the disk or network interface in a node's profile.",
    why: "The machine boots, but finds no disk to install to or cannot reach the server.",
    example:
      "disk: {device: /dev/disk/by-id/ata-…} with linux-image-cloud-amd64, which is for virtual machines",
    instead: "netboot: {image: {package: linux-image-amd64}}")

  /// A ram disk of another system.
  public static let initMissing = Rule(
    "NB007", "init-not-in-image",
    finds:
      "An initrd without the program that init= names. imagegen no longer unpacks an image to check this.",
    why: "The kernel starts and panics. Kernel, initrd and command line come from different builds.",
    example: "today's netboot.ipxe next to yesterday's initrd",
    instead: "kernel, initrd and netboot.ipxe from one build")

  /// The built-in image has programs of one architecture.
  public static let architecture = Rule(
    "NB008", "image-of-other-architecture",
    finds: "A node that is not x86_64 but uses the built-in boot image.",
    why: "The image is built from this host's x86_64 programs.",
    example: "target: {architecture: aarch64} without netboot: {image: {nixos: …}}",
    instead: "netboot: {image: {nixos: result}} with an aarch64 system that Nix built")

  /// A kernel that is not there, a folder that Nix did not fill.
  public static let imageNotWhole = Rule(
    "NB009", "image-not-whole",
    finds:
      "A missing kernel file, or a NixOS directory without kernel, initrd or init=.",
    why: "Without them there is nothing to boot, or no program to start.",
    example: "netboot: {image: {nixos: result}} with a directory that contains only bzImage",
    instead: "bzImage, initrd and netboot.ipxe in one directory")

  /// Firmware with Microsoft's keys starts signed programs alone.
  public static let signedChain = Rule(
    "NB037", "chain-not-signed",
    finds: """
      A node published with --grub that cannot boot that way: it uses BIOS, its kernel is not signed, or a \
      kernel argument contains a quote or backslash.
      """,
    why: "Shim and GRUB start only kernels signed with a key that they trust, and GRUB changes quotes.",
    example: "imagegen publish node01 --grub --kernel vmlinuz-of-my-own",
    instead: "imagegen publish node01 --grub --kernel debian")

  /// DHCP answers machines that it has an address for.
  public static let noBootAddress = Rule(
    "NB040", "netboot-without-address",
    finds:
      "A published node without an IPv4 address on its boot interface, or without IPv6 for such a --server.",
    why: "The boot server's DHCP ignores machines that it has no address for, so the node never boots.",
    example: "outputs: [netboot]\nmac: \"52:54:00:00:01:01\"  # and no addresses",
    instead: "outputs: [netboot]\nmac: \"52:54:00:00:01:01\"\naddresses: {lan: 192.168.100.11}",
    ignoreWhen: "Another DHCP server gives the addresses: use --dhcp proxy.")

  /// A driver without its files.
  public static let firmwareMissing = Rule(
    "NB041", "image-lacks-firmware",
    finds: "A driver in a node's profile whose firmware files are not in the boot image.",
    why: "The driver loads, but the network card gets no link.",
    example: "kernel: {modules: [bnx2x]}",
    instead: "kernel: {modules: [bnx2x]}\nnetboot: {firmware-files: [firmware-bnx2x]}")

  /// Everything of a network boot is in memory.
  public static let memory = Rule(
    "NB043", "image-exceeds-memory",
    finds: "A boot image or installation that needs more memory than the node has.",
    why: "The kernel cannot unpack the initrd, or kills the installer.",
    example: "machine: {memory: 128MiB}", instead: "machine: {memory: 2GiB}")

  /// DHCP requests of firmware have no tag.
  public static let taggedBoot = Rule(
    "NB044", "netboot-on-tagged-vlan",
    finds: "A published node whose IPv4 addresses are all in tagged VLANs.",
    why: "Firmware sends untagged frames unless it is set up otherwise, so DHCP has no address for it.",
    example: "a card without addresses that carries a VLAN with one",
    instead: "netboot: {tagged: true}  # after the VLAN is set in the firmware",
    ignoreWhen: "Another DHCP server gives addresses in the untagged network: use --dhcp proxy.")

  /// The guards of `imagegen install`.
  public static let installRefused = Rule(
    "NB045", "installation-refused",
    finds: """
      A machine that `imagegen install` must not wipe: it is not armed, not the profile's, not pinned, or needed by its \
      cluster.
      """,
    why: "An installation destroys the data on the disks, and sends the node's secrets to the machine.",
    example: "imagegen install node01  # while node01 runs",
    instead: "imagegen boot arm node01 --to /srv/pxe  # first, then boot it from the network")

  /// An installation that began.
  public static let installFailed = Rule(
    "NB046", "installation-failed",
    finds: "An installation that ended with an error or exceeded a timeout of install.json.",
    why: "The machine waits in the installer, and its disks may be empty.",
    example: "imagegen install node01 --yes  # with a flake that does not build",
    instead: "the same command again after the correction, before the machine restarts")

  public static let imageRemoved: Rule = .init(
    "NB048", "boot-image-removed", .warning,
    finds: "A boot image in the output that a build has removed, because it was outdated or damaged.",
    why: "The scripts in NODE/netboot cannot boot without it. The old image might admit a removed ssh key.",
    example: "imagegen build node01  # after a change of its ssh keys",
    instead: "imagegen build node01 --boot-image",
    ignoreWhen: "The machine is installed, or boots from a PXE directory that `publish` has written.")

  public static let outdatedImage: Rule = .init(
    "NB049", "outdated-unified-image",
    finds:
      "A changed node that keeps its old unified image, because the publication could not sign a new one.",
    why:
      "The machine boots with its old disks, kernel arguments and ssh keys. The other nodes are published.",
    example: "imagegen publish node01 --to pxe  # after a change of its ssh keys",
    instead: "imagegen publish node01 --to pxe --uki --sign-key db.key --sign-cert db.crt")

  public static let otherInstaller: Rule = .init(
    "NB060", "installer-of-other-nodes", .warning,
    finds:
      "A NixOS netboot image that is not the node's own, although the node needs a VLAN, a bond, a bridge or firmware.",
    why:
      "The flake's common installer has only DHCP on single cards, and no firmware. ssh would never reach it.",
    example:
      "nix build 'path:out/rack/flake#nixosConfigurations.netboot-installer.config.system.build.netbootImage'",
    instead:
      "nix build 'path:out/rack/flake#nixosConfigurations.node01-installer.config.system.build.netbootImage'",
    ignoreWhen: "You have built an installer of your own that has the node's network and firmware.")

  /// All of them, in order of code.
  public static let all =
    [
      noAddress, commandLineLength, commandLineWord, reservedWord, diskSerial, driverMissing, initMissing,
      architecture, imageNotWhole, signedChain, noBootAddress, firmwareMissing, memory,
      taggedBoot, installRefused, installFailed, imageRemoved, outdatedImage, otherInstaller,
    ] + SiteRules.all + LoaderRules.all
}
