# yaml-language-server: $schema=../../imagegen.schema.json
# A second disk with volumes of its own.
fleet: {schema: 1, name: several-disks, domain: disks.internal, formed: false, imagegen: 0.6.0}
uses: ../single-ext4
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}
