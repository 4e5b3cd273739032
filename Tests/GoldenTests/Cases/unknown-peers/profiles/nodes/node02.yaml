node: node02
roles: [server]
mac: "52:54:00:00:00:02"
addresses: {lan: 10.1.0.12, public: dhcp}
disk:
  layout: lvm
  device: /dev/disk/by-id/virtio-lab-node02
  serial: lab-node02
  size: 40GiB
  volumes: {root: 20GiB, data: rest}
