node: web
mac: "52:54:00:20:00:11"
addresses: {lan: 10.20.0.11}
disk:
  layout: lvm
  device: /dev/disk/by-id/ata-web
  size: 60GiB
  volumes: {root: rest}
services: [other, queue, shell, store]
nix: [nix/arguments.nix, nix/taste.nix]
