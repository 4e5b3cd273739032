node: node01
roles: [server]
mac: "52:54:00:00:00:01"
addresses: {lan: 10.1.0.11}
disk:
  layout: lvm
  device: /dev/disk/by-id/virtio-lab-node01
  serial: lab-node01
  size: 40GiB
  volumes: {root: 20GiB, data: rest}
sysctl: {net.ipv4.ip_forward: on, net.ipv4.tcp_sack: false, kernel.printk_devkmsg: on}
