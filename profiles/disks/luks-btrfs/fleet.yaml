# yaml-language-server: $schema=../../imagegen.schema.json
# btrfs inside LUKS. The TPM unlocks it once a key is enrolled there; until then, and after changes of the firmware, a
# passphrase does, at the console or over ssh.
fleet: {schema: 1, name: luks-btrfs, domain: disks.internal, formed: false, imagegen: 0.6.0}
uses: ../single-ext4
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}

secrets:
  disk: {kind: password, per: node}
