{
  disko.devices.disk.main = {
    type = "disk";
    device = "/dev/disk/by-id/nvme-a";
    content.type = "gpt";
    content.partitions = {
      ESP = { size = "1G"; type = "EF00"; content = { type = "filesystem"; format = "vfat"; mountpoint = "/boot"; }; };
      data = {
        size = "10G";
        content = { type = "luks"; name = "data"; initrdUnlock = false; settings.keyFile = "/run/keys/data.key"; };
      };
      system = {
        size = "100%";
        content = {
          type = "luks";
          name = "system";
          passwordFile = "/tmp/disk.key";
          additionalKeyFiles = [ "/tmp/recovery.key" ];
          content = { type = "filesystem"; format = "ext4"; mountpoint = "/"; };
        };
      };
    };
  };
}
