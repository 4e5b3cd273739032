node: full
hostname: web01
services: [app, compiled, metrics, nginx, worker]
nix: [nix/nginx.nix]
mac: "52:54:00:00:02:01"
addresses: {lan: 192.168.100.21}
disk:
  layout: lvm
  device: /dev/disk/by-id/virtio-full
  size: 40GiB
  volumes: {root: rest}
  disks:
    bulk: {device: /dev/disk/by-id/virtio-bulk, size: 1TB, volumes: {data: {size: rest, mount: /srv}}}
