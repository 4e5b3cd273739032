# yaml-language-server: $schema=../../imagegen.schema.json
# One btrfs with a subvolume for each mount point, compressed; swap beside it.
fleet: {schema: 1, name: btrfs, domain: disks.internal, formed: false, imagegen: 0.6.0}
uses: ../single-ext4
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}
