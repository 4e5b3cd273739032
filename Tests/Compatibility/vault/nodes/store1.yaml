node: store1
target: {distribution: debian, version: "12"}
addresses: {lan: 192.168.100.11}
services: [archive, cache, backup]
disk:
  layout: single-ext4
  device: /dev/disk/by-id/virtio-S0
  size: 8GiB
  volumes: {root: rest}
  disks:
    kept: {device: /dev/disk/by-id/virtio-S1, serial: S1, size: 1GiB, format: ext4, mount: /srv/kept, keep: true}
