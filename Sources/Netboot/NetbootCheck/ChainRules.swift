public import Diagnostics

/// What is said about a boot server's tree.
public enum ChainRules {
  static let magic = Rule(
    "NB010", "script-without-magic",
    finds: "A boot server script that does not start with #!ipxe.",
    why: "iPXE runs such a file as machine code and hangs.",
    example: "echo hello",
    instead: "#!ipxe\necho hello")

  static let missing = Rule(
    "NB011", "file-not-served",
    finds: "A script or DHCP entry that names a missing file.",
    why: "The machine requests it, gets a 404 and never boots.",
    example: "initrd --name base ../gone.cpio || goto retry",
    instead: "initrd --name base ../base.cpio || goto retry")

  static let digest = Rule(
    "NB012", "file-not-its-digest",
    finds: "A file in the store whose content does not match the digest in its path.",
    why: "The machine boots a damaged kernel or initrd, and crashes at best.",
    example: "store/sha256/ab/ab…/vmlinuz, truncated",
    instead: "store/sha256/ab/ab…/vmlinuz, complete")

  static let length = Rule(
    "NB013", "script-cmdline-too-long",
    finds: "A kernel line in a script that is longer than the kernel accepts.",
    why: "The kernel silently cuts it off at 2047 bytes, so the last arguments are lost.",
    example: "kernel vmlinuz a=…  # 2,100 bytes",
    instead: "kernel vmlinuz a=…  # fewer than 2,047")

  static let comment = Rule(
    "NB014", "word-is-comment",
    finds: "An argument of a command that starts with #.",
    why: "iPXE ignores it and the rest of the line, including `|| goto retry`.",
    example: "kernel vmlinuz color=red #2 || goto retry",
    instead: "kernel vmlinuz color=red-2 || goto retry")

  static let arguments = Rule(
    "NB015", "too-many-arguments",
    finds: "A kernel line with more than 31 arguments that the kernel may not recognise.",
    why: "The kernel passes them to init as environment variables, has room for 32, and panics.",
    example: "kernel vmlinuz k1=1 … k40=1 || goto retry",
    instead: "kernel vmlinuz k1=1 || goto retry")

  static let initrd = Rule(
    "NB016", "initrd-not-named",
    finds: "A script that loads an archive without naming it in initrd= on the kernel line.",
    why: "On UEFI the kernel ignores other archives and panics because it has no root file system.",
    example: "kernel vmlinuz || goto retry\ninitrd --name base base.cpio || goto retry",
    instead: "kernel vmlinuz initrd=base || goto retry\ninitrd --name base base.cpio || goto retry")

  static let initrdLoaded = Rule(
    "NB017", "initrd-not-loaded",
    finds: "A kernel line whose initrd= names an archive that the script does not load.",
    why: "On UEFI the kernel looks for it, does not find it and stops.",
    example: "kernel vmlinuz initrd=base initrd=node || goto retry",
    instead: "kernel vmlinuz initrd=base || goto retry")

  static let command = Rule(
    "NB018", "unknown-command",
    finds: "A script with a command that iPXE in Debian 12 does not support.",
    why: "The script stops at that line.",
    example: "imgverify vmlinuz vmlinuz.sig || goto retry",
    instead: "boot vmlinuz || goto retry")

  static let unguarded = Rule(
    "NB019", "unguarded-command",
    finds: "A command that may fail and has no `||` branch.",
    why: "If the command fails, the script ends and the machine hangs until someone restarts it.",
    example: "boot kernel",
    instead: "boot kernel || goto retry")

  static let label = Rule(
    "NB020", "unknown-label",
    finds: "A script that jumps to an undefined label.",
    why: "The script stops at that line.",
    example: "goto agian",
    instead: "goto again")

  static let stuck = Rule(
    "NB021", "boot-gets-stuck",
    finds: "A boot that starts nothing or never ends, always or only when a file cannot be fetched.",
    why: "The machine neither boots nor restarts, so it hangs until someone resets it.",
    example: ":again\nkernel vmlinuz || goto again",
    instead: "iseq ${tries} 5 && goto fail ||\ngoto again")

  static let exit = Rule(
    "NB022", "exit-zero-on-uefi",
    finds: "A script that leaves iPXE with status 0 on UEFI.",
    why: "The firmware shows its menu and waits. With status 1 it tries the next boot entry.",
    example: "exit",
    instead: "exit 1")

  static let slashes = Rule(
    "NB023", "two-slashes",
    finds: "A file name with two slashes in a row.",
    why: "nginx answers with a redirect, which UEFI firmware does not follow.",
    example: "kernel ../store//vmlinuz || goto retry",
    instead: "kernel ../store/vmlinuz || goto retry")

  static let absolute = Rule(
    "NB024", "absolute-address",
    finds: "A script with an absolute URL.",
    why: "The tree cannot be served from another host or address.",
    example: "kernel http://192.0.2.1/vmlinuz || goto retry",
    instead: "kernel ../vmlinuz || goto retry")

  static let mutable = Rule(
    "NB025", "not-pinned",
    finds: "A script, other than the first one, that fetches files through `current`.",
    why: """
      If a new generation is published at that moment, the machine gets the kernel of one generation and the \
      initrd of another.
      """,
    example: "kernel ../../current/vmlinuz || goto retry",
    instead: "kernel ../../generations/00000007/vmlinuz || goto retry")

  static let macTwice = Rule(
    "NB026", "mac-twice",
    finds: "Two machines in the DHCP configuration with the same MAC address.",
    why: "One of them gets the other's name, address and disk layout.",
    example: "52:54:00:00:01:01,192.0.2.11,node01\n52:54:00:00:01:01,192.0.2.12,node02",
    instead: "52:54:00:00:01:01,192.0.2.11,node01\n52:54:00:00:01:02,192.0.2.12,node02")

  static let addressTwice = Rule(
    "NB027", "lease-twice",
    finds: "Two machines in the DHCP configuration with the same IP address.",
    why: "dnsmasq assigns it to one of them, and the other gets none.",
    example: "52:54:00:00:01:01,192.0.2.11,node01\n52:54:00:00:01:02,192.0.2.11,node02",
    instead: "52:54:00:00:01:01,192.0.2.11,node01\n52:54:00:00:01:02,192.0.2.12,node02")

  static let loader = Rule(
    "NB028", "wrong-loader",
    finds: "A DHCP entry that offers a program built for another architecture.",
    why: "The firmware refuses it or hangs: 32-bit UEFI cannot run 64-bit programs.",
    example: "dhcp-match=set:x64,option:client-arch,6",
    instead: "dhcp-match=set:x64,option:client-arch,7")

  static let loop = Rule(
    "NB029", "ipxe-loop",
    finds: "A DHCP entry that offers iPXE to iPXE.",
    why: "iPXE loads itself in an endless loop.",
    example: "dhcp-boot=tag:bios,undionly.kpxe",
    instead: "dhcp-boot=tag:bios,tag:!ipxe,undionly.kpxe")

  static let echo = Rule(
    "NB030", "http-client-not-echoed",
    finds: "A DHCP entry for UEFI HTTP boot that does not return the vendor class HTTPClient.",
    why: "The firmware ignores offers without it.",
    example: "dhcp-match=set:x64http,option:client-arch,16",
    instead: "dhcp-match=set:x64http,option:client-arch,16\ndhcp-option-force=tag:x64http,60,HTTPClient")

  static let ending = Rule(
    "NB031", "http-program-ending",
    finds: "A file for UEFI HTTP boot whose name does not end in .efi.",
    why: "The firmware decides by the extension, and does not run files with any other.",
    example: "dhcp-boot=tag:x64http,http://192.0.2.1/ipxe",
    instead: "dhcp-boot=tag:x64http,http://192.0.2.1/ipxe.efi")

  static let setting = Rule(
    "NB032", "setting-not-set",
    finds: "A script that uses an undefined setting.",
    why: "The setting expands to nothing, so the file name is incomplete.",
    example: "chain ${folder}/node.ipxe || exit 1",
    instead: "set folder ../node\nchain ${folder}/node.ipxe || exit 1")

  static let number = Rule(
    "NB033", "number-without-type",
    finds: "A script that increments a setting without a type.",
    why: "Without a type the setting is a string. inc refuses it and the script ends.",
    example: "set tries 0",
    instead: "set tries:int32 0")

  static let noScript = Rule(
    "NB034", "machine-without-script",
    finds: "A machine in the DHCP configuration that has no boot script.",
    why: "The machine gets the script for unknown machines, which boots nothing.",
    example: "dhcp/hosts.d/node01 without http/mac/52-54-00-00-01-01.ipxe",
    instead: "both files")

  static let server = Rule(
    "NB035", "no-dhcp-configuration",
    finds: "A PXE directory without dnsmasq.conf.",
    why: "Without it, the PXE directory can be neither checked nor served.",
    example: "dhcp/ without dnsmasq.conf",
    instead: "dhcp/dnsmasq.conf")

  static let empty = Rule(
    "NB036", "empty-image",
    finds: "A script that loads an empty file.",
    why: "iPXE loads it without an error, and nothing boots.",
    example: "vmlinuz of 0 bytes",
    instead: "vmlinuz of 14 MB")

  static let edited = Rule(
    "NB038", "changed-since-published", .warning,
    finds: "A served text file that differs from what was published.",
    why:
      "It was edited by hand or damaged. Publishing this node replaces it; publishing other nodes keeps it.",
    example: "vi pxe/current/http/mac/52-54-00-00-01-01.ipxe",
    instead: "kernel: {arguments: [debug]} in the node's profile, and imagegen publish node01")

  /// All of them, in order of code.
  public static let all = [
    magic, missing, digest, length, comment, arguments, initrd, initrdLoaded, command, unguarded, label,
    stuck, exit, slashes, absolute, mutable, macTwice, addressTwice, loader, loop, echo, ending, setting,
    number, noScript, server, empty, edited,
  ]
}
