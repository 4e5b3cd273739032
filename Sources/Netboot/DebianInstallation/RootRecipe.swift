internal import Digests
public import FleetModel

/// What a Debian root file system is made of. Nodes with the same recipe share one image, which is both the installer
/// and what it installs.
public struct RootRecipe: Hashable, Sendable {
  /// Debian's code name.
  public let suite: String
  /// In order of name.
  public let packages: [String]
  private let release: String
  private let epoch: Int
  private let mirror: String?

  static let suites = ["12": "bookworm", "13": "trixie"]

  private static let standard = [
    "btrfs-progs", "ca-certificates", "cryptsetup-initramfs", "curl", "dbus", "dosfstools", "e2fsprogs",
    "efibootmgr",
    "gdisk", "grub-efi-amd64-signed", "grub-pc-bin", "grub2-common", "initramfs-tools", "iproute2", "kmod",
    "less",
    "libpam-systemd", "lvm2", "mdadm", "nftables", "openssh-server", "procps", "shim-signed", "sudo",
    "systemd-resolved",
    "systemd-sysv", "systemd-timesyncd", "udev", "xfsprogs", "zstd",
  ]

  /// - Parameters:
  ///   - kernel: The kernel's package.
  ///   - mirror: A URL or a file of apt sources; `nil` for mmdebstrap's default.
  public init(_ system: DebianSystem, release: Release, kernel: String, mirror: String?) {
    suite = system.suite
    packages = Set(Self.standard + system.packages + [kernel]).sorted()
    self.release = "\(release.version.value) \(release.sequence.value)"
    epoch = release.epoch.value
    self.mirror = mirror
  }

  /// Differs for every recipe. The release is part of it, so that each release gets the current security updates.
  public var name: String {
    let digest = SHA256.digest(of: Array((command + [release]).joined(separator: "\n").utf8))
    return "\(suite)-\(digest.description.prefix(16))"
  }

  /// Writes `root.squashfs` to the working directory.
  public var command: [String] {
    let components = packages.contains { $0.hasPrefix("firmware-") } ? "main,non-free-firmware" : "main"
    return [
      "bash", "-c", Self.script, "imagegen", suite, "\(epoch)", components, packages.joined(separator: ","),
    ]
      + (mirror.map { [$0] } ?? [])
  }

  private static let script = #"""
    set -euo pipefail
    # The initrd is made once, after everything that names this host or this moment is gone.
    export SOURCE_DATE_EPOCH=$2 INITRD=No
    finish='set -e
      cd "$1"
      rm -f etc/ssh/ssh_host_* etc/hostname etc/resolv.conf var/lib/dbus/machine-id var/lib/systemd/random-seed
      rm -rf etc/lvm/archive etc/lvm/backup etc/dpkg/dpkg.cfg.d/99mmdebstrap
      printf "HOMEHOST <system>\nMAILADDR root\n" > etc/mdadm/mdadm.conf
      echo RESUME=none > etc/initramfs-tools/conf.d/resume
      chroot . systemctl --quiet enable systemd-networkd.service
      echo FSTYPE=ext4 > etc/initramfs-tools/conf.d/fsck
      chroot . update-initramfs -c -k "$(ls lib/modules)"
      rm etc/initramfs-tools/conf.d/fsck'
    mmdebstrap --variant=minbase --architectures=amd64 --components="$3" --include="$4" \
      --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/man/*/*.gz' --dpkgopt='path-exclude=/usr/share/locale/*' \
      --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-include=/usr/share/doc/*/copyright' \
      --customize-hook="$finish" -- "$1" - "${@:5}" < /dev/null |
      mksquashfs - root.squashfs -tar -quiet -no-progress -comp zstd -Xcompression-level 3 -b 256K \
        -root-mode 755 -root-uid 0 -root-gid 0
    """#
}
