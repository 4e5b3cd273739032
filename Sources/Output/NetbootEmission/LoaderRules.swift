public import Diagnostics

/// The rules about the published shim and GRUB.
public enum LoaderRules {
  public static let outdated: Rule = .init(
    "NB075", "outdated-boot-loaders", .warning,
    finds: "A published shim, GRUB or MokManager that differs from the one installed on the publishing host.",
    why: """
      Only --grub renews them. The published ones lack Debian's security fixes, and a machine that has started a \
      newer shim from its disk may refuse them.
      """,
    example: "imagegen publish node01 --to pxe  # after an upgrade of shim-signed",
    instead: "imagegen publish node01 --to pxe --grub",
    ignoreWhen: "You publish the boot loaders from another host, which has other packages.")

  public static let revokesDisks: Rule = .init(
    "NB076", "shim-revokes-installed-loaders", .warning,
    finds: "A new shim that revokes versions of shim or GRUB which the nodes may still have on their disks.",
    why: "With Secure Boot, a machine that has started this shim once no longer boots such a disk.",
    example: "imagegen publish node01 --to pxe --grub",
    instead: "imagegen upgrade rack\nimagegen publish node01 --to pxe --grub",
    ignoreWhen: "The nodes have been upgraded, or do not use Secure Boot.")

  public static let revoked: Rule = .init(
    "NB077", "revoked-boot-loaders", .warning,
    finds: "A shim or GRUB on the publishing host that its own shim or the published one revokes.",
    why: "With Secure Boot, a machine refuses a revoked GRUB, and a revoked shim switches it off.",
    example: "imagegen publish node01 --to pxe --grub  # on a host with old packages",
    instead: "sudo apt-get install shim-signed grub-efi-amd64-signed\nimagegen publish node01 --to pxe --grub"
  )

  static let all: [Rule] = [outdated, revokesDisks, revoked]
}
