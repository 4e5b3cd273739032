# yaml-language-server: $schema=../../imagegen.schema.json
# The root directory is in memory and empty at every start. What stays is in volumes that take space as they fill.
fleet: {schema: 1, name: thin-lvm, domain: disks.internal, formed: false, imagegen: 0.6.0}
uses: ../single-ext4
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}
