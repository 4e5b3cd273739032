fleet: {schema: 1, name: vault, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 192.168.100.0/24}
defaults:
  first-boot: {cluster-health: false}
  firewall: false
