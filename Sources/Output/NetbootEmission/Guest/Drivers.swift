public import FleetModel

/// Which kernel modules the built-in image has. Those that a kernel lacks are left out.
public enum Drivers {
  static let virtualDisks = [
    "virtio_pci", "virtio_blk", "virtio_scsi", "nvme", "ahci", "ata_piix", "hv_storvsc", "xen-blkfront",
    "vmw_pvscsi",
    "mptspi", "mptsas", "sym53c8xx",
  ]
  static let virtualCards = [
    "virtio_net", "hv_netvsc", "xen-netfront", "e1000", "e1000e", "igb", "ena", "gve", "vmxnet3", "iavf",
    "ixgbevf",
  ]
  static let serverDisks = [
    "megaraid_sas", "mpt3sas", "mpi3mr", "hpsa", "smartpqi", "aacraid", "isci", "vmd", "usb-storage", "uas",
    "xhci_pci",
    "ehci_pci",
  ]
  static let serverCards = [
    "igc", "ixgbe", "i40e", "ice", "tg3", "bnxt_en", "bnx2", "bnx2x", "qede", "be2net", "enic", "r8169",
    "mlx4_en",
    "mlx5_core",
  ]

  /// Drivers of disks and network cards that rules know by name.
  public static let known = virtualDisks + virtualCards + serverDisks + serverCards

  /// The firmware of a network driver.
  struct Firmware {
    /// Its directory in /lib/firmware.
    let directory: String
    /// Debian's package.
    let package: String
    /// What the advice says after the package.
    var remark: String = ""
  }

  /// The firmware that common cards of servers need, by driver.
  static let firmware: [String: Firmware] = [
    "bnx2": Firmware(directory: "bnx2", package: "firmware-bnx2"),
    "bnx2x": Firmware(directory: "bnx2x", package: "firmware-bnx2x"),
    "ice": Firmware(
      directory: "intel", package: "firmware-intel-misc",
      remark: "; Debian 12 has it in firmware-misc-nonfree"),
    "qede": Firmware(directory: "qed", package: "firmware-qlogic"),
  ]

  /// What disk layouts and networks are made with. They are in every image, because the Debian that gets installed may
  /// have a different kernel than the one that runs.
  private static let support = [
    "sd_mod", "virtio_rng", "8021q", "bonding", "bridge", "loop", "squashfs", "overlay", "efivarfs", "ext4",
    "xfs",
    "btrfs", "f2fs",
    "vfat", "nls_cp437", "nls_ascii", "nls_utf8", "dm_mod", "dm_crypt", "dm_raid", "dm_mirror",
    "dm_thin_pool", "raid0",
    "raid1", "raid10", "raid456", "crc32c_generic", "crc32_generic", "xts", "ecb", "cbc", "essiv",
    "aes_generic",
    "aesni_intel", "algif_skcipher",
  ]

  /// For a question at the console.
  private static let keyboards = ["usbhid", "hid_generic", "hyperv_keyboard"]

  private static let directories = [
    "ata", "block", "message", "mmc", "net/ethernet", "net/phy", "net/usb", "nvme/host", "scsi", "usb/host",
    "usb/storage",
  ].map { "kernel/drivers/\($0)/" }

  /// The names of a set's modules.
  public static func names(in set: DriverSet, of kernel: KernelModules) -> [String] {
    switch set {
    case .virtual: support + keyboards + virtualDisks + virtualCards
    // tg3 and r8169 need the drivers of their transceivers.
    case .server: support + keyboards + known + ["broadcom", "realtek"]
    // am53c974 crashed Linux 6.1 while it probed a controller with a shared interrupt.
    case .all: support + keyboards + known + kernel.names(below: directories).filter { $0 != "am53c974" }
    }
  }
}
