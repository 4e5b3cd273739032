node: node03
roles: [server]
mac: "52:54:00:00:00:03"
addresses: {lan: 10.1.0.13, public: dhcp}
disk:
  layout: lvm
  device: /dev/disk/by-id/virtio-lab-node03
  serial: lab-node03
  size: 40GiB
  volumes: {root: 20GiB, data: rest}
