node: store1
mac: "52:54:00:00:01:02"
addresses: {lan: 192.168.100.12}
access: {authorized-keys: [OPERATOR]}
netboot: {image: {nixos: ../../../image}}
disk:
  layout: single-ext4
  device: /dev/disk/by-id/virtio-S0
  serial: S0
  size: 20GiB
  volumes: {root: rest}
  disks:
    scratch: {device: /dev/disk/by-id/virtio-S1, serial: S1, size: 1GiB, format: ext4, mount: /srv/scratch}
    vault: {device: /dev/disk/by-id/virtio-S2, serial: S2, size: 1GiB, format: ext4, mount: /srv/vault, keep: true}
