node: a3
mac: "52:54:00:00:03:03"
addresses: {lan: 192.0.2.33}
disk: {device: /dev/disk/by-id/virtio-S3, serial: S3}
