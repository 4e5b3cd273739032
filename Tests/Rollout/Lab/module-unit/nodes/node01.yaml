node: node01
mac: "52:54:00:77:00:11"
addresses: {lan: 10.77.0.11}
disk: {layout: single-ext4, device: /dev/vda, size: 50GiB, volumes: {root: rest}}
access: {authorized-keys: [OPERATOR]}
first-boot: {cluster-health: false}
services: [reader, site]
nix: site.nix
