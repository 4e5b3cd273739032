node: one
mac: "52:54:00:20:00:01"
addresses: {lan: 10.77.0.11}
disk: {layout: single-ext4, device: /dev/disk/by-id/virtio-one, size: 50GiB, volumes: {root: rest}}
services: [mailer, shop]
