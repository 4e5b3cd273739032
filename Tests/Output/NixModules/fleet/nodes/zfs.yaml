node: zfs
mac: "52:54:00:20:00:14"
addresses: {lan: 10.20.0.14}
disk:
  layout: zfs
  device: /dev/disk/by-id/ata-zfs
  size: 60GiB
  encryption: {secret: disk}
  volumes: {root: shared}
