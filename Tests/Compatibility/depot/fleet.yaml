fleet: {schema: 1, name: depot, domain: example.internal, formed: false, imagegen: 0.3.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 192.168.100.0/24, names: hosts-file}
defaults:
  first-boot: {enable: false}
