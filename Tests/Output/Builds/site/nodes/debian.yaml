node: debian
target: {distribution: debian, version: "13"}
outputs+: [netboot]
mac: "52:54:00:00:02:03"
addresses: {lan: 192.168.100.23}
disk: {layout: lvm, device: /dev/disk/by-id/virtio-debian, size: 40GiB, volumes: {root: rest}, firmware: bios}
