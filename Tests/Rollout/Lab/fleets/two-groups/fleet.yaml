fleet: {schema: 1, name: two-groups, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks: {lan: {cidr: 10.77.0.0/24}}
groups:
  kv: {service: kv, voters: [node01, node02, node03]}
  pg: {service: pg, voters: [node01, node02, node03]}
defaults:
  target: {distribution: debian, version: "13"}
  mode: bootstrap
  firewall: true
  services: [kv, pg]
