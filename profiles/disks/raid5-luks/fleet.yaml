# yaml-language-server: $schema=../../imagegen.schema.json
# Three disks by mdraid, one of which may fail, LUKS on the array and LVM in it.
fleet: {schema: 1, name: raid5-luks, domain: disks.internal, formed: false, imagegen: 0.6.0}
uses: ../single-ext4
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}

secrets:
  disk: {kind: password, per: node}
