# yaml-language-server: $schema=../../imagegen.schema.json
# Two disks that hold the same, by mdraid, LVM on them; the loader is on both.
fleet: {schema: 1, name: mirror, domain: disks.internal, formed: false, imagegen: 0.6.0}
uses: ../single-ext4
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}
