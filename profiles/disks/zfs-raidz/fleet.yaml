# yaml-language-server: $schema=../../imagegen.schema.json
# Three disks, one of which may fail.
fleet: {schema: 1, name: zfs-raidz, domain: disks.internal, formed: false, imagegen: 0.6.0}
uses: ../single-ext4
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}
