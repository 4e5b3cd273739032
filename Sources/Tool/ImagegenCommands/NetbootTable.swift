internal import CommandLineKit

/// The verbs of network boot in the one table.
extension ToolTable {
  /// Options of `simulate` for a boot from the network.
  static let netboot = [
    OptionSpec("netboot", help: "simulate a network boot: DHCP, TFTP, HTTP, iPXE"),
    OptionSpec("from", .one("DIR"), help: "PXE directory created by publish"),
    OptionSpec(
      "firmware", .choice(["bios", "uefi", "uefi-http", "ipxe"]), standard: "uefi",
      help: "firmware to simulate; ipxe is a network card with built-in iPXE, as QEMU has with BIOS"),
    OptionSpec(
      "uuid", .one("UUID"),
      help: "SMBIOS UUID that the firmware reports; selects the boot script if no MAC address matches"),
    OptionSpec(
      "serial", .one("TEXT"),
      help: "SMBIOS serial number; selects the boot script if neither MAC address nor UUID matches"),
    OptionSpec("nodes", .one("N"), standard: "1", help: "number of machines that boot at once"),
    OptionSpec(
      "bandwidth", .one("MBIT"), standard: "1000", help: "server bandwidth in Mbit/s"),
  ]

  /// Options of whoever makes the boot image.
  static let image = [
    OptionSpec(
      "kernel", .one("FILE"),
      help:
        "kernel file, or debian[:PACKAGE] to take it from a Debian package; default: the newest full kernel in /boot, else Debian's"
    ),
    OptionSpec(
      "modules", .one("DIR"),
      help: "kernel modules; default: the /lib/modules/VERSION that belongs to /boot/vmlinuz-VERSION"),
    OptionSpec(
      "installer", .one("FILE"), help: "static imagegen-install binary; default: the one next to imagegen"),
    OptionSpec(
      "ipxe", .one("DIR"), standard: "/usr/lib/ipxe", help: "directory with undionly.kpxe and snponly.efi"),
    OptionSpec(
      "server", .one("HOST"),
      help:
        "boot server address; DHCP answers on its card, and machines report to it; remembered until changed"),
    OptionSpec(
      "grub",
      help: """
        boot these nodes through Debian's signed shim and GRUB, for machines whose Secure Boot trusts \
        Microsoft's keys; remembered for each node
        """
    ),
    OptionSpec("loader", .choice(["ipxe"]), help: "return these nodes from GRUB or a unified image to iPXE"),
  ]

  static let publish = CommandSpec(
    "publish", summary: "write a PXE server's files: iPXE scripts, kernel and initrd",
    discussion: """
      Builds the boot image (kernel, busybox, drivers, ssh, and a small archive for each node), writes the \
      iPXE scripts and the dnsmasq and nginx configuration, and switches the server to the new generation \
      with one rename. A node boots the image and reports whether its hardware matches its profile. It changes \
      no disk until `imagegen boot arm` allows that.
      """,
    usage: "[NODE... | --all] --to DIR",
    operands: [
      OperandSpec(
        "NODE", .any,
        help:
          "node name, or a fleet name for all its nodes; use FLEET/NODE if two fleets have a node of that name"
      )
    ],
    options: [
      OptionSpec(
        "all", short: "a", help: "publish all nodes of all fleets whose outputs include netboot"),
      bootRoot,
    ] + image + [
      OptionSpec(
        "uki",
        help:
          "build a unified kernel image (UKI) for each of these nodes, for UEFI HTTP boot; remembered for each node"
      ),
      OptionSpec(
        "sign-key", .one("FILE"),
        help: "private key that signs the UKI for Secure Boot; needs mode 0600"),
      OptionSpec("sign-cert", .one("FILE"), help: "certificate of that key, enrolled in the firmware"),
      OptionSpec(
        "dhcp", .choice(["own", "proxy", "external", "none"]),
        help: """
          own: this server assigns addresses; proxy: another DHCP server does; external: that server also names \
          the boot file; none: another server's menu chains to this one; remembered until changed, initially own
          """
      ),
      OptionSpec(
        "interface", .many("NAME"),
        help:
          "a further card of the server on which DHCP answers, by name or address; remembered until `none`"),
      OptionSpec(
        "http-port", .one("PORT"),
        help: "port of the web server, for every request and report; remembered until changed, initially 80"),
      OptionSpec(
        "discover", .many("FIRST-LAST"),
        help:
          "addresses for unknown machines, which then report their hardware; `any` with --dhcp proxy or none; remembered until `none`"
      ),
      OptionSpec("dry-run", help: "check everything, show what would be armed, and write nothing"),
      OptionSpec(
        "require-proof",
        help: "refuse to publish nodes without a passing boot test; see imagegen prove --to DIR"),
    ] + formerOptions,
    examples: [
      .init("imagegen publish --all --to /srv/pxe --kernel debian", "publish all nodes with Debian's kernel"),
      .init("imagegen publish --all --to ci@pxe1:/srv/pxe", "publish to another host, over ssh"),
      .init(
        "imagegen publish --all --require-proof --to /srv/pxe",
        "publish only if every node has passed its boot test"),
    ])

  /// How earlier versions wrote the commands of `boot`.
  private static var formerOptions: [OptionSpec] {
    let verbs = ["arm", "collect", "disarm", "installed", "list", "retire", "rollback"].map {
      OptionSpec($0, help: "the same as `boot \($0)`")
    }
    let reports = [
      OptionSpec("reports", .one("LOG"), help: "the same as `boot reports`"),
      OptionSpec("follow", help: "the same as in `boot reports`"),
    ]
    return (verbs + reports + BootArmCommand.armingSpecs).map { option in
      var hidden = option
      hidden.isHidden = true
      return hidden
    }
  }
}
