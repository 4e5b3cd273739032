node: node01
roles: [server]
mac: "52:54:00:00:00:01"
addresses: {lan: 10.1.0.11, public: dhcp}
disk:
  layout: lvm
  device: /dev/disk/by-id/virtio-lab-node01
  serial: lab-node01
  size: 40GiB
  volumes: {root: 20GiB, data: rest}
