{
  disko.devices.nodev."/" = { fsType = "tmpfs"; mountOptions = [ "size=2G" "mode=755" ]; };
  disko.devices.disk.main = {
    type = "disk";
    device = "/dev/disk/by-id/nvme-b";
    content.type = "gpt";
    content.partitions = {
      ESP = { size = "1G"; type = "EF00"; content = { type = "filesystem"; format = "vfat"; mountpoint = "/boot"; }; };
      nix = { size = "100%"; content = { type = "filesystem"; format = "ext4"; mountpoint = "/nix"; }; };
    };
  };
}
