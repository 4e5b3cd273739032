node: raid
mac: "52:54:00:20:00:16"
addresses: {lan: 10.20.0.16}
disk:
  layout: custom
  device: /dev/disk/by-id/ata-raid
  size: 60GiB
  partitions:
    ESP: {size: 1GiB, type: esp, format: vfat, mount: /boot}
    plain: {size: 1GiB, format: ext4, mount: /srv}
    first: {size: 40GiB, luks: {secret: disk, array: root}}
  disks:
    second:
      device: /dev/disk/by-id/ata-raid-2
      size: 60GiB
      partitions: {second: {size: 40GiB, luks: {secret: disk, array: root}}}
  arrays: {root: {level: raid1, format: ext4, mount: /}}
