# yaml-language-server: $schema=../../imagegen.schema.json
# Swap space whose key is forgotten at every start, and room for twelve generations.
fleet: {schema: 1, name: swap, domain: disks.internal, formed: false, imagegen: 0.6.0}
uses: ../single-ext4
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}
