fleet: {schema: 1, name: rack, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 192.0.2.0/24, gateway: 192.0.2.1, dns: [192.0.2.1]}
secrets:
  bmc: {kind: given}
defaults:
  target: {distribution: debian, version: "13"}
  outputs+: [netboot]
  packages: [python3]
  netboot: {image: {kernel: ../../../image/bzImage, modules: ../../modules}}
  power: {protocol: redfish, user: admin, secret: bmc, system: Blade1}
  disk: {layout: single-ext4, size: 8GiB, volumes: {root: rest}}
  access: {authorized-keys: [OPERATOR]}
