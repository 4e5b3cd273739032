node: node04
target: {distribution: debian, version: "13"}
outputs: [netboot]
mac: "52:54:00:00:00:04"
addresses: {lan: 10.1.0.14}
disk:
  layout: custom
  serial: lab-node04
  size: 40GiB
  partitions:
    efi: {size: 512MiB, type: esp, format: vfat, mount: /boot}
    root: {size: rest, format: ext4, mount: /}
