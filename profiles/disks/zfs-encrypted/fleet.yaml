# yaml-language-server: $schema=../../imagegen.schema.json
# ZFS encrypts its datasets itself. Swap space gets a new key at every start.
fleet: {schema: 1, name: zfs-encrypted, domain: disks.internal, formed: false, imagegen: 0.6.0}
uses: ../single-ext4
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}

secrets:
  disk: {kind: password, per: node}
