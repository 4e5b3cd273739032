node: a2
mac: "52:54:00:00:03:02"
addresses: {lan: 192.0.2.32}
disk: {device: /dev/disk/by-id/virtio-S2, serial: S2}
