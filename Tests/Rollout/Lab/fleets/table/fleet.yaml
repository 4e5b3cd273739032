# unit_table.py writes the services. node02 and node03 are only there because a join step needs three voters.
fleet: {schema: 1, name: table, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 10.77.0.0/24}
groups:
  step: {service: step, voters: [node01, node02, node03], leader: node01}
defaults:
  target: {distribution: debian, version: "13"}
  mode: bootstrap
  firewall: false
  first-boot: {cluster-health: false}
