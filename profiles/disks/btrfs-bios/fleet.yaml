# yaml-language-server: $schema=../../imagegen.schema.json
# btrfs without UEFI: kernels are on a partition that GRUB can read.
fleet: {schema: 1, name: btrfs-bios, domain: disks.internal, formed: false, imagegen: 0.6.0}
uses: ../single-ext4
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}
