internal import CommandLineKit

/// The verbs that boot machines from a published root.
extension ToolTable {
  static let prove = CommandSpec(
    "prove", summary: "boot nodes under QEMU from a PXE directory and record the result",
    discussion: """
      Boots each node in QEMU with the address, disks, memory and firmware of its profile (vm/launch). Real \
      dnsmasq and nginx serve it on a private network, which needs no root. --from DIR boots what DIR serves \
      now; --to DIR boots what publish --to DIR would put there. The test passes if the node fetches the \
      files that simulate predicts, gets the published kernel command line, identifies itself as this node, \
      and has the disks and memory of its profile. The record in DIR lists the digests of everything booted \
      and the firmware and QEMU versions. Every generation that serves the same files gets a copy; publish \
      --require-proof checks it.
      """,
    usage: "NODE... --from DIR | --to DIR",
    operands: [
      OperandSpec("NODE", .any, help: "node name; use FLEET/NODE if two fleets have a node of that name")
    ],
    options: [
      OptionSpec("from", .one("DIR"), help: "boot what this PXE directory serves now"),
      OptionSpec("to", .one("DIR"), help: "boot what publish --to DIR would serve"),
      OptionSpec(
        "firmware", .choice(["bios", "uefi", "uefi-http"]),
        help: "firmware to boot with; default: the profile's firmware, over PXE"),
      OptionSpec(
        "accel", .choice(["tcg", "kvm"]), standard: "tcg",
        help: "emulate the processor, or use the host's through KVM"),
      OptionSpec(
        "timeout", .one("TIME"), standard: "900", help: "timeout for each boot, in seconds or with a unit"),
    ] + image,
    examples: [
      .init("imagegen prove node01 --from /srv/pxe", "test whether node01 boots from what is published"),
      .init(
        "imagegen prove node01 --to /srv/pxe --firmware uefi-http",
        "test it over UEFI HTTP boot before publishing"),
    ])

  static let serve = CommandSpec(
    "serve", summary: "run a lab boot server from a PXE directory",
    discussion: """
      Runs dnsmasq (DHCP, TFTP) and nginx (HTTP) with the configuration published in DIR until you press \
      Ctrl-C. Prints each request as it happens: node, step (dhcp, ipxe, script, kernel, initrd, report), \
      bytes and path; with --format json, one JSON object per line. Refuses to serve a PXE directory with errors, and \
      switches to each new generation as it is published. With --segment it needs neither root nor a network \
      interface: QEMU machines on that multicast group boot from it, as vm/launch starts them. The segment is a \
      private network: a second `imagegen serve --exec` runs a command in it, and exits with that command's status.
      """,
    usage: "--from DIR [--interface NAME | --segment GROUP:PORT] | --exec -- COMMAND...",
    operands: [
      OperandSpec("COMMAND", .any, passesOn: .all, help: "with --exec: a program and its arguments")
    ],
    options: [
      OptionSpec("from", .one("DIR"), help: "PXE directory created by publish"),
      OptionSpec(
        "interface", .one("NAME"),
        help: "network interface to serve; default: the one with an address in a published network"),
      OptionSpec("address", .one("ADDRESS"), help: "address that this interface must have"),
      OptionSpec(
        "segment", .one("GROUP:PORT"),
        help:
          "serve QEMU machines on this multicast group, on a private network; vm/launch uses 230.0.0.1:1234"),
      OptionSpec(
        "localaddr", .one("ADDRESS"), standard: "127.0.0.1",
        help: "host address used to join the group; with 127.0.0.1 no traffic leaves this host"),
      OptionSpec(
        "logs", .one("DIR"), help: "directory for logs and leases; default: state/serve in the PXE directory"),
      OptionSpec(
        "exec", .flag,
        help: "run COMMAND inside the segment that you are serving; --from chooses one of several"),
    ],
    examples: [
      .init("imagegen serve --from /srv/pxe --interface eth1", "boot the machines connected to eth1"),
      .init("imagegen serve --from pxe --segment 230.0.0.1:1234", "boot QEMU machines on this host"),
      .init("imagegen serve --exec -- imagegen status", "ask the nodes on those machines"),
      .init("imagegen serve --from /srv/pxe --format json", "print one line of JSON per request"),
    ])
}
