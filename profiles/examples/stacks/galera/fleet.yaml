# MariaDB with Galera on three hosts, from Debian's packages. One node has to start such a cluster: see files/start-first.
# Copy this directory to profiles/galera in a git repository, commit it, and run `imagegen lab up`.
# Once the cluster runs, set `formed: true`, and delete `mode`.
fleet: {schema: 1, name: galera, imagegen: 0.6.0}
release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
networks:
  lan: {cidr: 10.77.0.0/24}
groups:
  galera: {service: galera, voters: [db1, db2, db3]}
defaults:
  target: {distribution: debian, version: "12"}
  mode: bootstrap
  firewall: true
  services: [galera]
