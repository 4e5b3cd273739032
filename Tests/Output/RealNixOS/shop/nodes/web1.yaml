node: web1
mac: "52:54:00:20:00:01"
addresses: {lan: 10.77.0.11}
disk: {layout: single-ext4, device: /dev/disk/by-id/virtio-web1, size: 50GiB, volumes: {root: rest}}
services: [clock, notes, postgresql, shop]
nix: nix/web.nix
