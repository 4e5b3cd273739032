fleet: {schema: 1, name: mesh, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 192.0.2.0/24}
  vpn: {cidr: 198.51.100.0/24, managed: false}
secrets:
  token: {kind: hex32}
groups:
  kv: {service: kv, voters: [kv1, kv2, kv3]}
defaults:
  mode: bootstrap
  target: {distribution: debian, version: "12"}
  firewall: false
