# yaml-language-server: $schema=../../imagegen.schema.json
# The same without UEFI, with a file system for logs of its own.
fleet: {schema: 1, name: lvm-bios, domain: disks.internal, formed: false, imagegen: 0.6.0}
uses: ../single-ext4
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}
