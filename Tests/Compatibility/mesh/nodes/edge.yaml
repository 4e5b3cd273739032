node: edge
target: {nixos: "25.11", distribution: null, version: null}
hostname: gateway
addresses: {vpn: 198.51.100.24}
links:
  card: {mac: "52:54:00:00:02:04"}
  tagged: {vlan: 7, on: card, addresses: {lan: 192.0.2.24}}
access: {authorized-keys: [OPERATOR]}
disk: {layout: single-ext4, device: /dev/disk/by-id/virtio-S0, serial: S0, size: 20GiB, volumes: {root: rest}}
services: [notes, backup]
override: {backup: {environment: {STOP: ""}}}
