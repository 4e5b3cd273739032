node: intel
target: {nixos: "26.11"}
mac: "52:54:00:00:02:01"
addresses: {lan: 192.168.100.21}
disk: {layout: lvm, device: /dev/disk/by-id/virtio-intel, size: 40GiB, volumes: {root: rest}}
