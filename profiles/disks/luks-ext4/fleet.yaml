# yaml-language-server: $schema=../../imagegen.schema.json
# Encrypted partitions with ext4 and XFS. One passphrase opens them all.
fleet: {schema: 1, name: luks-ext4, domain: disks.internal, formed: false, imagegen: 0.6.0}
uses: ../single-ext4
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}

secrets:
  disk: {kind: password, per: node}
