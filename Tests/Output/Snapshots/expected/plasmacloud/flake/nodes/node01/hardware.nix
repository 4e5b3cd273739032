{ modulesPath, ... }:
{
  imports = [ "${modulesPath}/profiles/qemu-guest.nix" ];

  boot = {
    initrd.availableKernelModules = [
      "ahci"
      "sd_mod"
      "sr_mod"
      "virtio_blk"
      "virtio_pci"
      "virtio_scsi"
      "xhci_pci"
    ];
  };

  imagegen = {
    diskOwner = "plasmacloud/node01";
    diskFirmware = "uefi";
    disks = {
      main = {
        device = "/dev/disk/by-id/virtio-plasma-node01";
        serial = "plasma-node01";
        bytes = 107374182400;
      };
    };
  };
}
