role: server
disk: {layout: single-ext4, device: "/dev/disk/by-path/pci-0000:01:00.0-nvme-1", size: 400GiB, volumes: {root: rest}}
