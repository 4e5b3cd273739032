{
  disko.devices.disk.main = {
    device = "/dev/disk/by-id/virtio-lab-node02";
    content = { type = "luks"; name = "system"; passwordFile = "/tmp/disk.key"; };
  };
}
