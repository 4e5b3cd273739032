node: a1
mac: "52:54:00:00:03:01"
addresses: {lan: 192.0.2.31}
disk:
  device: /dev/disk/by-id/virtio-S0
  serial: S0
  disks:
    scratch: {device: /dev/disk/by-id/virtio-S1, serial: S1, size: 1GiB, format: ext4, mount: /srv/scratch}
