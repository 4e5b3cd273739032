# yaml-language-server: $schema=../../imagegen.schema.json
# A machine that was looked at: nixos-facter's report gives its drivers, and its disk is held against it. Operators have
# an account of their own, and so has the service.
fleet: {schema: 1, name: hardware-report, domain: disks.internal, formed: false, imagegen: 0.6.0}
uses: ../../disks/single-ext4
release: {version: 0.1.0, sequence: 1, epoch: 2025-12-12}

defaults:
  access: {user: operator}
