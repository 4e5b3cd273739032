node: lvm
mac: "52:54:00:20:00:13"
addresses: {lan: 10.20.0.13}
disk:
  layout: luks-lvm
  device: /dev/disk/by-id/ata-lvm
  size: 60GiB
  encryption: {secret: disk}
  swap: {size: 4GiB, hibernate: true}
  volumes: {root: 20GiB, data: 10GiB, media: {size: rest, mount: /srv}}
