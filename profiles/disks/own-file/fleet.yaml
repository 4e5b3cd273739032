# yaml-language-server: $schema=../../imagegen.schema.json
# A disko file of one's own. The profile lists the disks that it partitions, so that the installer refuses others.
fleet: {schema: 1, name: own-file, domain: disks.internal, formed: false, imagegen: 0.6.0}
uses: ../single-ext4
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}
