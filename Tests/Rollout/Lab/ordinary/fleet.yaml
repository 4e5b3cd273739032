# What ordinary programs do, on a node with tmpfiles' `:` prefix and on one without.
fleet: {schema: 1, name: ordinary, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 10.77.0.0/24}
defaults:
  target: {distribution: debian, version: "12"}
  services: [ordinary]
  first-boot: {enable: false}
  firewall: false
