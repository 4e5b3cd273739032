# yaml-language-server: $schema=../../imagegen.schema.json
# A machine without UEFI: GRUB has a partition for its image, and a plain one for kernels.
fleet: {schema: 1, name: single-ext4-bios, domain: disks.internal, formed: false, imagegen: 0.6.0}
uses: ../single-ext4
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}
