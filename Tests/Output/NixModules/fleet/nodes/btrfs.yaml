node: btrfs
mac: "52:54:00:20:00:15"
addresses: {lan: 10.20.0.15}
disk:
  layout: btrfs
  device: /dev/disk/by-id/ata-btrfs
  size: 60GiB
  encryption: {secret: disk}
  volumes: {root: shared, data: shared}
