fleet: {schema: 1, name: annex}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 192.0.2.0/24, gateway: 192.0.2.1, dns: [192.0.2.1]}
defaults:
  target: {nixos: "25.11"}
  access: {authorized-keys: [OPERATOR]}
  netboot: {image: {kernel: ../../../image/bzImage, modules: ../../modules}}
  disk: {layout: single-ext4, size: 20GiB, volumes: {root: rest}}
