node: arm
target: {nixos: "26.11", architecture: aarch64}
mac: "52:54:00:00:02:02"
addresses: {lan: 192.168.100.22}
disk: {layout: lvm, device: /dev/disk/by-id/virtio-arm, size: 40GiB, volumes: {root: rest}}
