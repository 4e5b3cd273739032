# yaml-language-server: $schema=../../imagegen.schema.json
# One volume group over two disks: twice the room, and all of it lost with either.
fleet: {schema: 1, name: lvm-two-disks, domain: disks.internal, formed: false, imagegen: 0.6.0}
uses: ../single-ext4
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}
