internal import FleetModel

/// Kernel modules that a machine needs before it can mount `/`.
enum DiskDrivers {
  /// Those of QEMU's virtio disks.
  static let guest = ["ahci", "sd_mod", "sr_mod", "virtio_blk", "virtio_pci", "virtio_scsi", "xhci_pci"]

  /// Controllers of servers that are sold, and the disks of hypervisors for those that turn out to be guests.
  static func server(_ architecture: Architecture) -> [String] {
    let all = [
      "aacraid", "ahci", "arcmsr", "hpsa", "megaraid_sas", "mpi3mr", "mpt3sas", "nvme", "sd_mod", "smartpqi",
      "sr_mod", "uas", "usb_storage", "usbhid", "virtio_blk", "virtio_pci", "virtio_scsi", "xhci_pci",
    ]
    let x86 = [
      "ata_piix", "ehci_pci", "hv_storvsc", "isci", "mptspi", "vmd", "vmw_pvscsi", "xen_blkfront",
    ]
    return architecture == .x86_64 ? (all + x86).sorted() : all
  }

  /// What the profile wants loaded before `/` is mounted: what it says, and the controllers among its other modules.
  static func wanted(by node: Node) -> [Sourced<String>] {
    var seen = Set<String>()
    return (node.bootModules + node.kernelModules.filter { isDriver($0.value) } + named(by: node)).filter {
      seen.insert(normal($0.value)).inserted
    }
  }

  /// Drivers that servers rarely boot from, for disks whose names show that they need one. A report knows better.
  private static func named(by node: Node) -> [Sourced<String>] {
    let buses = [("/mmc", ["mmc_block", "sdhci_acpi", "sdhci_pci"]), ("-fc-", ["lpfc", "qla2xxx"])]
    return node.machineDisks.map(\.device).filter { _ in node.hardware == nil }.flatMap { device in
      buses.filter { device.value.description.contains($0.0) }.flatMap(\.1).map { Sourced($0, device.origin) }
    }
  }

  private static func isDriver(_ module: String) -> Bool {
    let name = normal(module)
    return names.contains(name) || prefixes.contains(where: name.hasPrefix)
  }

  /// The kernel takes hyphens for underscores.
  private static func normal(_ module: String) -> String { module.replacing("-", with: "_") }

  private static let names = Set(Architecture.allCases.flatMap(server)).union([
    "3w_9xxx", "3w_sas", "3w_xxxx", "bcache", "be2iscsi", "bfa", "bnx2fc", "bnx2i", "csiostor", "cxgb4i",
    "esas2r", "fnic", "hptiop", "ips", "iscsi_tcp", "lpfc", "mmc_block", "mpt2sas", "mptfc", "mptsas",
    "mvsas", "mvumi", "pm80xx", "qedf", "qedi", "qla2xxx", "qla4xxx", "stex", "ufshcd_pci",
  ])

  /// Families of drivers, and what lies between disks and file systems.
  private static let prefixes = [
    "aic7", "aic9", "ata_", "dm_", "megaraid", "nvme_", "pata_", "raid", "sata_", "scsi_transport_", "sdhci_",
  ]
}
